// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/copy/cluster_watch.hpp"

#include <algorithm>

#include "cli/commands/copy/copy_topics.hpp"
#include "cli/commands/copy/other_writers.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli::copying {

bool cluster_watch::check() {
  if (refresh_topics(job_, false) && job_.options.follows) return true;
  if (find_new_topics()) return true;
  if (!job_.options.follows) return false;
  check_lag();
  check_target_ends(job_, ends_in(job_.target));
  for (const finding& each : groups_.move_some()) job_.warn(each.text);
  return false;
}

bool cluster_watch::find_new_topics() {
  const std::vector<std::string> names = unselected_topics(job_);
  for (const std::string& name : names) {
    if (job_.options.takes_new_topics) {
      job_.add(name).is_new = true;
      notice("copying the new topic " + name);
    } else if (left_out_.insert(name).second) {
      job_.warn("the new topic " + name + " matches the pattern, but is not copied; run the command again" +
                (job_.options.follows ? ", or use --new-topics" : ""));
    }
  }
  return job_.options.takes_new_topics && !names.empty();
}

std::map<topic_partition, std::int64_t> cluster_watch::ends_in(copy_cluster& cluster) {
  const bool is_source = &cluster == &job_.source;
  std::vector<assignment> queries;
  for (const topic_copy* topic : job_.active()) {
    // A lookup would wait for the topic, or for a leader, and hold up the copy.
    if (is_source ? topic->source_missing_since : topic->target_missing_since) continue;
    const topic_description& side = is_source ? topic->source : topic->target;
    for (const partition_description& each : side.partitions) {
      if (each.leader >= 0 && topic->partitions.contains(each.partition))
        queries.push_back({side.name, each.partition, position::newest()});
    }
  }
  std::map<topic_partition, std::int64_t> ends;
  if (queries.empty()) return ends;
  for (const offset_result& each : cluster.admin->list_offsets(queries)) {
    if (!each.failure) ends[{each.topic, each.partition}] = each.offset;
  }
  return ends;
}

void cluster_watch::check_lag() {
  for (const auto& [where, end] : ends_in(job_.source))
    job_.topics.at(where.topic).partitions.at(where.partition).likely_end = end;
  const topic_list topics = job_.active();
  std::int64_t lag = 0, end = 0;
  for (const topic_copy* topic : topics) {
    lag += topic->lag();
    for (const auto& [number, part] : topic->partitions) end += part.likely_end;
  }
  if (!trend_.grows(lag, end, std::chrono::steady_clock::now())) return;
  const topic_copy& worst = **std::ranges::max_element(topics, {}, &topic_copy::lag);
  print_warning("kafka-cli: copy: warning: the lag grows: it is " + std::to_string(lag) + " offsets, " +
                std::to_string(worst.lag()) + " of them in " + worst.source.name +
                (job_.options.rate ? "; raise --rate" : "; --status shows each topic"));
}

}  // namespace kafka::cli::copying
