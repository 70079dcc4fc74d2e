// SPDX-License-Identifier: Apache-2.0
// Checks that the targets keep the records as their sources do, and creates the missing ones.
#pragma once

#include "cli/commands/copy/copy_job.hpp"
#include "cli/commands/copy/schema_comparison.hpp"

namespace kafka::cli::copying {

/// Compares the settings of each source topic and its target, checks the first records to copy, and fills `to_create`
/// for missing targets. Applies to the topics in `topic_stage::selected`, and adds problems to their `found`.
void check_targets(copy_job& job, schema_comparison& schemas);

void create_targets(copy_job& job, const topic_list& topics);
/// Adds partitions to each target that lacks one of the partitions to copy, so that it has as many as its source.
void grow_targets(copy_job& job, const topic_list& topics);

}  // namespace kafka::cli::copying
