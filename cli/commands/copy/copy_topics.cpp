// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/copy_topics.hpp"

#include <algorithm>
#include <chrono>
#include <stdexcept>
#include <utility>

#include "cli/session/topic_choice.hpp"

namespace kafka::cli::copying {
namespace {

/// Why a topic cannot be copied at all. Empty if it can.
std::string obstacle_to_pair(const copy_job& job, const topic_copy& topic) {
  const std::string& name = topic.source.name;
  if (topic.source.partitions.empty())
    return topic.source.failure ? topic.source.failure.message() : "topic " + name + " has no partitions";
  for (const std::int32_t wanted : job.options.partitions) {
    if (wanted >= std::ssize(topic.source.partitions))
      return "topic " + name + " has no partition " + std::to_string(wanted);
  }
  const bool has_same_name = name == topic.target.name;
  if (has_same_name && !topic.target.partitions.empty() &&
      job.source.description.cluster_id == job.target.description.cluster_id &&
      !ids_differ(topic.source.id, topic.target.id))
    return "the target " + name + " is the source itself";
  if (topic.target.internal || (topic.source.internal && has_same_name) ||
      topic.target.name == job.options.progress_topic)
    return "the target " + topic.target.name + " is an internal topic";
  return {};
}

struct refresh_result {
  bool has_grown = false;
  bool has_missing = false;
};

refresh_result refresh_side(copy_job& job, copy_cluster& cluster) {
  const bool is_source = &cluster == &job.source;
  const auto side = is_source ? &topic_copy::source : &topic_copy::target;
  topic_list topics = job.active();
  std::erase_if(topics, [](const topic_copy* topic) { return topic->stage == topic_stage::selected; });
  topic_failures failed;
  std::vector<topic_description> described = cluster.describe(names_of(topics, side), &failed);
  job.end(cluster, failed);
  const auto now = std::chrono::steady_clock::now();
  refresh_result result;
  for (std::size_t index = 0; index < topics.size(); ++index) {
    topic_copy& topic = *topics[index];
    if (topic.has_ended()) continue;
    topic_description& known = topic.*side;
    auto& missing_since = is_source ? topic.source_missing_since : topic.target_missing_since;
    const auto end = [&](const char* event, topic_stage stage) {
      job.end(topic, "the " + cluster.role + ' ' + known.name + " was " + event + " during the copy", stage);
    };
    if (described[index].partitions.empty()) {
      missing_since = missing_since.value_or(now);
      const bool was_just_created = known.partitions.empty();
      if (now - *missing_since >= (was_just_created ? cluster.options.timeout : std::chrono::seconds(3))) {
        end("deleted", topic_stage::deleted);
      } else {
        result.has_missing = true;
      }
    } else if (ids_differ(described[index].id, known.id)) {
      end("recreated", topic_stage::failed);
    } else {
      missing_since.reset();
      result.has_grown = result.has_grown || described[index].partitions.size() > known.partitions.size();
      if (described[index].partitions.size() >= known.partitions.size()) known = std::move(described[index]);
    }
  }
  return result;
}

}  // namespace

void select_topics(copy_job& job) {
  const copy_options& options = job.options;
  for (const std::string& name : options.takes_new_topics
                                     ? unselected_topics(job)
                                     : named_or_matching(job.source.admin, options.topics, options.pattern)) {
    if (!options.pattern || name != options.progress_topic) job.add(name);
  }
  if (job.topics.empty() && !options.takes_new_topics)
    throw std::runtime_error("only the progress topic matches the pattern");
}

std::vector<std::string> unselected_topics(copy_job& job) {
  if (!job.options.pattern) return {};
  const name_filter filter("--pattern", job.options.pattern);
  error failure;
  std::vector<std::string> names = job.source.admin->list_topics(false, failure);
  job.source.check(failure);
  std::erase_if(names, [&](const std::string& name) {
    return job.topics.contains(name) || name == job.options.progress_topic || !filter.passes(name);
  });
  return names;
}

void find_pairs(copy_job& job, topic_list& topics) {
  for (copy_cluster* cluster : {&job.source, &job.target}) {
    const auto side = cluster == &job.source ? &topic_copy::source : &topic_copy::target;
    topic_failures failed;
    std::vector<topic_description> described = cluster->describe(names_of(topics, side), &failed);
    for (std::size_t index = 0; index < topics.size(); ++index) topics[index]->*side = std::move(described[index]);
    job.end(*cluster, failed);
  }
  for (topic_copy* topic : topics) {
    if (const std::string obstacle = obstacle_to_pair(job, *topic); !obstacle.empty()) job.end(*topic, obstacle);
  }
  drop_ended(topics);
}

bool refresh_topics(copy_job& job, bool waits) {
  for (bool has_grown = false;; job.source.pause()) {
    const refresh_result target = refresh_side(job, job.target), source = refresh_side(job, job.source);
    has_grown = has_grown || source.has_grown;
    if (!waits || !(target.has_missing || source.has_missing)) return has_grown;
  }
}

void refresh_targets(copy_job& job) {
  refresh_side(job, job.target);
}

}  // namespace kafka::cli::copying
