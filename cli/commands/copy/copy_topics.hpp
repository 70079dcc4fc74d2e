// SPDX-License-Identifier: Apache-2.0
// Finds the topics of a copy, and notices when they change.
#pragma once

#include <string>
#include <vector>

#include "cli/commands/copy/copy_job.hpp"

namespace kafka::cli::copying {

/// Fills job.topics. Throws if the pattern matches nothing.
void select_topics(copy_job& job);
/// The source's topics; none without a pattern. Thread-safe.
[[nodiscard]] std::vector<std::string> listed_topics(copy_job& job);
/// Those that match the pattern, and are not in job.topics.
[[nodiscard]] std::vector<std::string> unselected_among(const copy_job& job, std::vector<std::string> names);

/// Describes both sides of the selected topics, and ends those that cannot be copied at all.
void find_pairs(copy_job& job);

struct topic_news {
  bool has_grown = false;
  /// A broker may not know a topic yet, so only a later description ends a missing one.
  bool has_missing = false;
};

/// The names in `cluster` of the topics that were admitted and have not ended.
[[nodiscard]] std::vector<std::string> watched_names(copy_job& job, const copy_cluster& cluster);
/// Takes over their descriptions, and ends the topics that were deleted or recreated.
topic_news note_topics(copy_job& job, const copy_cluster& cluster, std::vector<topic_description> described,
                       const topic_failures& failed);
/// Describes them, and does the same.
topic_news refresh_side(copy_job& job, copy_cluster& cluster);
/// Does so for both clusters, until no topic is missing.
void refresh_topics(copy_job& job);

}  // namespace kafka::cli::copying
