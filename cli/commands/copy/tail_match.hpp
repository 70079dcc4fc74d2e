// SPDX-License-Identifier: Apache-2.0
// Finds the records that a copy without transactions has written to the target, but has not listed in a `progress_page`
// before it failed. Does no IO.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include <kafka/record.hpp>

#include "cli/commands/copy/progress_page.hpp"

namespace kafka::cli::copying {

struct record_digest {
  std::int64_t offset = 0;
  /// The record's hash_of().
  std::uint64_t content = 0;
  /// -1 matches any timestamp. It stands for an original without one, or for a copy with LogAppendTime.
  timestamp_ms timestamp = -1;
  std::int32_t leader_epoch = -1;
  /// For a source record: whether the record before it is outside the copied range.
  bool follows_omission = false;
  /// For a target record: whether its producer id shows that `kafka-cli copy` has written it for this pair of topics.
  bool is_own = false;
};

/// A hash of the record's key, value and headers.
[[nodiscard]] std::uint64_t hash_of(const record_view& record);

struct tail_match {
  /// The partition's last progress page after the matched records were added. `full_pages` are the pages before it,
  /// which became full meanwhile.
  progress_page page = {};
  std::vector<progress_page> full_pages = {};
  /// The number of copied records in the target that do not match the next source record. They are not added to `page`,
  /// so the target will have them twice when the copy is complete.
  std::int64_t repeats = 0;
  /// The offset of the target's first record that is not from the source; -1: there is none.
  std::int64_t first_other = -1;
  /// How many target records were added to `page` although the source no longer has their originals.
  std::int64_t without_original = 0;
};

/// Matches the records in `target` with their originals in `source`, and adds the matches to a copy of `page`. `source`
/// has the records of the range from `page.next` on, and `target` the records from `page.target_end()` on. The result's
/// `page.next` never passes a source record that the target lacks. The source may have removed records before the
/// offset `cleaned_to`.
[[nodiscard]] tail_match match_tail(const progress_page& page, std::span<const record_digest> source,
                                    std::span<const record_digest> target, std::int64_t cleaned_to = 0);

}  // namespace kafka::cli::copying
