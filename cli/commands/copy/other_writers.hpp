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

/// Looks for other producers' records at the target offsets before and between the newly acknowledged records `runs`,
/// and updates each partition's `watch`. One such offset is expected for the last transaction's marker. Further offsets
/// are fetched to see whether they hold records, because a coordinator may write a marker twice.
void check_gaps(copy_job& job, const acknowledged_runs& runs);
/// Looks for other producers' records after the copied ones, up to the targets' end offsets `ends`. All records that
/// were sent before `ends` was looked up must be committed.
void check_target_ends(copy_job& job, const std::map<topic_partition, std::int64_t>& ends);

/// `record` is the target's first committed record after those that the stored progress covers. If the partition is
/// completely copied and a producer of this copy has written `record`, it is a duplicate. The function then warns, sets
/// the progress page's `repeats_end`, and returns true. `sources` must have been looked up after the target's end
/// offset.
bool note_if_late(copy_job& job, const topic_partition& target, const record_view& record,
                  const partition_spans& sources);

/// Warns that the target partition has another producer's records between the copied ones, from the offset
/// `others_from` on.
void warn_about_mixing(copy_job& job, const topic_partition& target, std::int64_t others_from);
/// Prints, once for each topic, that another producer writes to the target, as is normal after an application has
/// switched to it.
void announce_other_writer(copy_job& job, const topic_copy& topic);

}  // namespace kafka::cli::copying
