// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "cli/commands/copy/copy_job.hpp"

namespace kafka::cli::copying {

enum class plan_stage : std::uint8_t {
  /// Plans the topics in the stage `selected`. An earlier run may still be writing, or have left a transaction open.
  preview,
  /// Plans the topics that this run holds. Earlier runs are fenced, so the stored progress is final.
  fenced,
};

/// Sets the partitions of the topics from the range and the stored progress, and adds findings.
/// Changes nothing in either cluster, and needs no more requests for many topics than for one.
void plan_partitions(copy_job& job, plan_stage stage);
/// Fills each topic's `forwarded` with the records that a copy in the other direction has written to the source. Call
/// it after looking up the sources' end offsets; the result then covers all records before those offsets.
void find_forwarded(copy_job& job, const topic_list& topics, partition_spans& target_logs);

/// The last page of each partition, without pages that belong to a deleted or recreated source or target. `target_logs`
/// must include the partitions of the topic's target. Ends the topic if the pages cannot be decoded.
[[nodiscard]] progress_topic::last_pages valid_pages(copy_job& job, topic_copy& topic,
                                                     const partition_spans& target_logs);

/// The target partition of each selected source partition, if it exists.
[[nodiscard]] std::vector<topic_partition> target_partitions(const copy_job& job, const topic_list& topics);
[[nodiscard]] std::vector<topic_partition> source_partitions(const copy_job& job, const topic_list& topics);

}  // namespace kafka::cli::copying
