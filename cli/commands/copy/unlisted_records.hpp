// SPDX-License-Identifier: Apache-2.0
// Lets a copy continue without duplicates after a run without transactions has written records, but failed before
// writing the pages that list them.
#pragma once

#include <vector>

#include "cli/commands/copy/copy_job.hpp"
#include "cli/commands/copy/tail_match.hpp"

namespace kafka::cli::copying {

/// A run commits after at most this many records, which limits the memory that the next run needs to compare them.
inline constexpr std::size_t unlisted_records_max = 1'500'000;

/// A partition whose page has `may_repeat` set, and whose target ends after the last record that the page lists.
struct unlisted_tail {
  const topic_copy* topic = nullptr;
  offset_span source_log = {};
  offset_span target_log = {};
  /// The result of the comparison. The caller initializes `match.page` with the stored page.
  tail_match match = {};
  /// Whether `match` accounts for every record. If not, a warning has said why.
  bool is_exact = true;
  /// Whether records that seem to be another writer's may be copies of records that the source no longer has.
  bool may_lack_originals = false;
};

/// Compares the unlisted records at the end of each target with the source, and stores the results in `tails`.
void find_unlisted(copy_job& job, std::vector<unlisted_tail>& tails);

}  // namespace kafka::cli::copying
