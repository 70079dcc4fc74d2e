// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "cli/commands/copy/copy_job.hpp"

namespace kafka::cli::copying {

enum class plan_stage : std::uint8_t {
  /// For the selected topics. An earlier run may still be writing, or have left a transaction open.
  preview,
  /// For those that the run holds. Earlier runs are fenced, so the stored progress is final.
  fenced,
};

/// Sets the partitions of the topics from the range and the stored progress, and adds findings.
/// Changes nothing in either cluster, and needs no more requests for many topics than for one.
void plan_partitions(copy_job& job, plan_stage stage);
/// Sets the topics' `forwarded`, for all records before the ends of the sources that were looked up earlier.
void find_forwarded(copy_job& job, const topic_list& topics, partition_spans& target_logs);

/// The last pages that were read and belong to today's topics. `target_logs` includes those of the topic's target. Ends
/// the topic if the pages cannot be decoded.
[[nodiscard]] progress_topic::last_pages valid_pages(copy_job& job, topic_copy& topic,
                                                     const partition_spans& target_logs);

/// The partitions of the targets that exist and whose sources are selected.
[[nodiscard]] std::vector<topic_partition> target_partitions(const copy_job& job, const topic_list& topics);
[[nodiscard]] std::vector<topic_partition> source_partitions(const copy_job& job, const topic_list& topics);

}  // namespace kafka::cli::copying
