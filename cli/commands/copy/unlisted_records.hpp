// SPDX-License-Identifier: Apache-2.0
// Lets a copy continue exactly after a run without transactions has failed between its records and their pages.
#pragma once

#include <vector>

#include "cli/commands/copy/copy_job.hpp"
#include "cli/commands/copy/tail_match.hpp"

namespace kafka::cli::copying {

/// A run commits after so many records, which limits the memory of the comparison.
inline constexpr std::size_t unlisted_records_max = 1'500'000;

/// A partition whose page says may_repeat, and whose target has more than the page lists.
struct unlisted_tail {
  const topic_copy* topic = nullptr;
  offset_span source_log = {};
  offset_span target_log = {};
  /// Begins with the stored page.
  tail_match match = {};
  /// Whether `match` accounts for every record. If not, a warning has said why.
  bool is_exact = true;
  /// Whether records that seem to be another writer's may be copies of records that the source no longer has.
  bool may_lack_originals = false;
};

/// Compares the ends of the targets with the sources.
void find_unlisted(copy_job& job, std::vector<unlisted_tail>& tails);

}  // namespace kafka::cli::copying
