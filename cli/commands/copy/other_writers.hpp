// SPDX-License-Identifier: Apache-2.0
// Notices records in a target that the copy has not written.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "cli/commands/copy/copy_job.hpp"

namespace kafka::cli::copying {

/// The offsets of acknowledged records, by target partition and in ascending order.
using acknowledged_runs = std::map<topic_partition, std::vector<offset_run>>;

/// Looks for other writers' records in the offset gaps before and between the newly acknowledged `runs`, and updates
/// each partition's `watch`. A gap that the last transaction marker does not explain is no proof, because a coordinator
/// may write a marker twice, so the gap is fetched.
void check_gaps(copy_job& job, const acknowledged_runs& runs);
/// Looks for other writers' records after the copied ones, up to the targets' end offsets `ends`. All records that were
/// sent before `ends` was looked up must be committed.
void check_target_ends(copy_job& job, const std::map<topic_partition, std::int64_t>& ends);

/// `record` is the target's first committed record after the ones that the stored page lists. If a run of this copy has
/// written it although the partition is completely copied, it is a duplicate: warns, notes that in the page, and
/// returns true. `sources` must have been looked up after the target's end offset.
bool note_if_late(copy_job& job, const topic_partition& target, const record_view& record,
                  const partition_spans& sources);

/// Warns that another writer's records lie between the copied ones. Call it after setting a page's `others_from`.
void warn_about_mixing(copy_job& job, const topic_partition& target, std::int64_t others_from);
/// Prints, once for each topic, that the target has another writer, as it does after an application has moved there.
void announce_other_writer(copy_job& job, const topic_copy& topic);

}  // namespace kafka::cli::copying
