// SPDX-License-Identifier: Apache-2.0
// Checks that the targets keep the records as their sources do, and creates the missing ones.
#pragma once

#include "cli/commands/copy/copy_job.hpp"
#include "cli/commands/copy/schema_comparison.hpp"

namespace kafka::cli::copying {

/// Compares the settings of both sides, checks the first records of the planned partitions, and plans missing targets.
/// Adds findings to the selected topics.
void check_targets(copy_job& job, schema_comparison& schemas);

void create_targets(copy_job& job, const topic_list& topics);
/// Adds partitions to each target that lacks a planned partition, so that it has as many as its source.
void grow_targets(copy_job& job, const topic_list& topics);

}  // namespace kafka::cli::copying
