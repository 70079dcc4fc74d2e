// SPDX-License-Identifier: Apache-2.0
// Lets a copy continue without duplicates after a process without transactions has written records, but failed before
// it stored the progress for them.
#pragma once

#include <vector>

#include "cli/commands/copy/copy_job.hpp"
#include "cli/commands/copy/tail_match.hpp"

namespace kafka::cli::copying {

/// A copy commits its progress after at most this many records. After a crash, the next process compares the records
/// since the last commit with the source, so this limits the memory that it needs.
inline constexpr std::size_t unlisted_records_max = 1'500'000;

/// A partition whose `progress_page` has `may_repeat` set, and whose target ends after the last record that this page
/// lists. The further records may be copies that a failed process has written.
struct unlisted_tail {
  const topic_copy* topic = nullptr;
  offset_span source_log = {};
  offset_span target_log = {};
  /// The result of the comparison. The caller initializes `match.page` with the partition's stored progress.
  tail_match match = {};
  /// Whether `match` accounts for every record. If not, a warning has said why.
  bool is_exact = true;
  /// Whether records that seem to be another producer's may be copies of records that the source no longer has.
  bool may_lack_originals = false;
};

/// Compares the records that each target partition has after its stored progress with the source, and stores the
/// results in `tails`.
void find_unlisted(copy_job& job, std::vector<unlisted_tail>& tails);

}  // namespace kafka::cli::copying
