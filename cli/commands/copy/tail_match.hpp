// SPDX-License-Identifier: Apache-2.0
// Finds the records that a run without transactions has written but not listed. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include <kafka/record.hpp>

#include "cli/commands/copy/progress_page.hpp"

namespace kafka::cli::copying {

struct record_digest {
  std::int64_t offset = 0;
  /// See hash_of.
  std::uint64_t content = 0;
  /// -1 matches any, because the copy does not keep it.
  timestamp_ms timestamp = -1;
  std::int32_t leader_epoch = -1;
  /// In the source: whether the record before it is outside the range.
  bool follows_omission = false;
  /// In the target: whether a run of the copy has written it.
  bool is_own = false;
};

/// Of the key, the value and the headers.
[[nodiscard]] std::uint64_t hash_of(const record_view& record);

struct tail_match {
  /// With the records that were found, and the pages that these have filled.
  progress_page page = {};
  std::vector<progress_page> full_pages = {};
  /// How many of the source's records the target has out of order, and therefore twice at the end of the copy.
  std::int64_t repeats = 0;
  /// The offset of the target's first record that is not from the source; -1: there is none.
  std::int64_t first_other = -1;
  /// How many of the listed records the source no longer has.
  std::int64_t without_original = 0;
};

/// `source` are the records of the range from `page.next` on, and `target` those after `page.target_end()`. Never moves
/// the page past a record that the target lacks. Before the offset `cleaned_to`, the source may have removed records.
[[nodiscard]] tail_match match_tail(const progress_page& page, std::span<const record_digest> source,
                                    std::span<const record_digest> target, std::int64_t cleaned_to = 0);

}  // namespace kafka::cli::copying
