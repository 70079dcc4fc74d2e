// SPDX-License-Identifier: Apache-2.0
// Finds, checks and creates the topics of a copy.
#pragma once

#include "cli/commands/copy/copy_job.hpp"
#include "cli/commands/copy/schema_comparison.hpp"

namespace kafka::cli::copying {

/// Fills job.topics. Throws if a source does not exist, or cannot be copied to its target at all.
void find_topics(copy_job& job);

/// Compares the settings of both sides, and checks the first records of the planned partitions. Plans a missing target.
void check_topic(copy_job& job, topic_copy& topic, schema_comparison& schemas, findings& found);

void create_target(copy_job& job, topic_copy& topic);
/// Adds the partitions that the plan needs.
void grow_target(copy_job& job, topic_copy& topic);

/// Describes both sides again, and returns whether the source has grown. Throws if either was deleted or recreated.
bool refresh_topic(copy_job& job, topic_copy& topic);

}  // namespace kafka::cli::copying
