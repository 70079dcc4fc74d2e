// SPDX-License-Identifier: Apache-2.0
// Notices records in a target that the copy has not written.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "cli/commands/copy/copy_job.hpp"

namespace kafka::cli::copying {

/// By target partition, in the order of their offsets.
using acknowledged_runs = std::map<topic_partition, std::vector<offset_run>>;

/// Updates the watch of each partition from the gaps before and between its new runs. A gap that this run's last marker
/// does not explain is read, because a coordinator may write a marker twice.
void check_gaps(copy_job& job, const acknowledged_runs& runs);
/// The same for what follows the copied records, up to these end offsets. All records that were sent
/// before these were looked up must be committed.
void check_target_ends(copy_job& job, const std::map<topic_partition, std::int64_t>& ends);

/// For the first committed record after those that a stored page lists. If a run has written it although the partition
/// is complete, warns and notes that in the page. `sources` must have been looked up after the target's end.
bool note_if_late(copy_job& job, const topic_partition& target, const record_view& record,
                  const partition_spans& sources);

/// For a page that has just got its others_from.
void warn_about_mixing(copy_job& job, const topic_partition& target, std::int64_t others_from);
/// Says once that a topic's producers have moved.
void announce_other_writer(copy_job& job, const topic_copy& topic);

}  // namespace kafka::cli::copying
