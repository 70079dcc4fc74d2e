// SPDX-License-Identifier: Apache-2.0
// Finds the topics of a copy, and notices when they change.
#pragma once

#include <string>
#include <vector>

#include "cli/commands/copy/copy_job.hpp"

namespace kafka::cli::copying {

/// Adds the named or matching topics to `job.topics`. Throws if the pattern matches nothing, except with --follow-new.
void select_topics(copy_job& job);
/// The names of the source cluster's topics, without the internal ones. Empty without --pattern. Thread-safe.
[[nodiscard]] std::vector<std::string> listed_topics(copy_job& job);
/// Returns the `names` that match --pattern and are not in `job.topics`, except for the progress topic.
[[nodiscard]] std::vector<std::string> unselected_among(const copy_job& job, std::vector<std::string> names);

/// Describes the source and the target of each topic in `topic_stage::selected`. Gives up the topics that cannot be
/// copied at all, for example because the source does not exist.
void find_pairs(copy_job& job);

struct topic_news {
  bool has_grown = false;
  /// Whether a topic was missing from the metadata, but does not count as deleted yet. A broker may not know a new
  /// topic yet, so a topic counts as deleted only if it stays missing for some time.
  bool has_missing = false;
};

/// The names in `cluster` of the topics that have passed the checks (`topic_stage::admitted` or later) and are still
/// being copied.
[[nodiscard]] std::vector<std::string> watched_names(copy_job& job, const copy_cluster& cluster);
/// Stores the `described` topics of `cluster` in the job. Stops copying the topics that were deleted or recreated, or
/// are in `failed`.
topic_news note_topics(copy_job& job, const copy_cluster& cluster, std::vector<topic_description> described,
                       const topic_failures& failed);
/// Describes the topics that watched_names() returns, and passes the result to note_topics().
topic_news refresh_side(copy_job& job, copy_cluster& cluster);
/// Like refresh_side() for both clusters. Repeats until each missing topic has appeared or counts as deleted.
void refresh_topics(copy_job& job);

}  // namespace kafka::cli::copying
