// SPDX-License-Identifier: Apache-2.0
// Finds the topics of a copy, and notices when they change.
#pragma once

#include <string>
#include <vector>

#include "cli/commands/copy/copy_job.hpp"

namespace kafka::cli::copying {

/// Fills job.topics. Throws if the pattern matches nothing.
void select_topics(copy_job& job);
/// The topics that match the pattern now, and are not in job.topics.
[[nodiscard]] std::vector<std::string> unselected_topics(copy_job& job);

/// Describes both sides. Ends and drops the topics whose source does not exist, or cannot be copied to its target at
/// all.
void find_pairs(copy_job& job, topic_list& topics);

/// Describes both sides again, and ends the topics that were deleted or recreated. Returns whether a source has grown.
/// A broker may not know a topic yet, so only a later call gives up a missing one, unless it `waits` for that.
bool refresh_topics(copy_job& job, bool waits);
/// The same for the targets alone, without waiting.
void refresh_targets(copy_job& job);

}  // namespace kafka::cli::copying
