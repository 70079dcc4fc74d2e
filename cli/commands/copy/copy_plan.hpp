// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "cli/commands/copy/copy_job.hpp"

namespace kafka::cli::copying {

enum class plan_stage : std::uint8_t {
  /// An earlier run may still be writing, or have left a transaction open.
  preview,
  /// Earlier runs are fenced, so the stored progress is final.
  fenced,
};

/// Sets topic.partitions from the range and the stored progress. Changes nothing in either cluster.
void plan_partitions(copy_job& job, topic_copy& topic, plan_stage stage, findings& found);

}  // namespace kafka::cli::copying
