// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <set>

#include "cli/commands/admin/replica_moves.hpp"
#include "cli/commands/commands.hpp"
#include "cli/session/failures.hpp"
#include "cli/session/topic_choice.hpp"
#include "cli/session/topic_offsets.hpp"
#include "cli/text/json_text.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"

namespace kafka::cli {
namespace {

struct topics_describe_options {
  cluster_options cluster;
  std::vector<std::string> topics;
  std::optional<std::string> pattern = {};
  bool internal = false;
  bool under_replicated = false;
  bool json = false;
};

void append_json_ids(std::string& out, std::string_view name, const std::vector<std::int32_t>& ids) {
  append_json_name(out, name);
  out += '[' + text_of(ids) + ']';
}

void append_json_partition(std::string& out, const partition_description& partition, const offset_bounds& bounds) {
  out += '{';
  append_json_number(out, "partition", partition.partition);
  append_json_number(out, "leader", partition.leader);
  append_json_ids(out, "replicas", partition.replicas);
  append_json_ids(out, "in_sync_replicas", partition.in_sync_replicas);
  append_json_ids(out, "offline_replicas", partition.offline_replicas);
  append_json_number(out, "oldest", known(bounds.oldest));
  append_json_number(out, "newest", known(bounds.newest));
  out += '}';
}

using bounds_map = std::map<topic_partition, offset_bounds>;

void append_json_topic(std::string& out, const topic_description& topic, bounds_map& bounds) {
  out += '{';
  append_json_text(out, "topic", topic.name);
  // Brokers before 2.8 give topics no ids.
  const std::string id = topic.id.str();
  append_json_text(out, "id", topic.id.is_zero() ? bytes_view() : bytes_view(id));
  append_json_name(out, "internal");
  out += topic.internal ? "true" : "false";
  append_json_name(out, "partitions");
  out += '[';
  for (std::size_t at = 0; at < topic.partitions.size(); ++at) {
    if (at > 0) out += ',';
    append_json_partition(out, topic.partitions[at], bounds[{topic.name, topic.partitions[at].partition}]);
  }
  out += "]}\n";
}

/// Prints what is known of a topic. Returns why something is not known.
error print_topic(const topics_describe_options& options, bool is_named, const topic_description& topic,
                  bounds_map& bounds, std::string& out) {
  if (topic.failure) return topic.failure;
  error failure;
  for (const partition_description& each : topic.partitions) {
    const error& unknown = each.leader < 0 ? each.failure : bounds[{topic.name, each.partition}].failure;
    if (!failure) failure = unknown;
  }
  if (options.json) {
    append_json_topic(out, topic, bounds);
    return failure;
  }
  for (const partition_description& each : topic.partitions) {
    const offset_bounds& ends = bounds[{topic.name, each.partition}];
    append_line(out, false,
                {{"topic", topic.name, is_named ? cell::form::table : cell::form::none},
                 {"partition", each.partition},
                 {"leader", each.leader},
                 {"replicas", text_of(each.replicas)},
                 {"in_sync", text_of(each.in_sync_replicas)},
                 {"oldest", known(ends.oldest)},
                 {"newest", known(ends.newest)}});
  }
  return failure;
}

/// Asks the controller only once, and only if a replica is out of sync. Without its response, all such replicas count.
void keep_under_replicated(admin_session& admin, std::optional<moves_by_partition>& moves,
                           std::vector<topic_description>& topics) {
  const auto drop_healthy = [&topics](const moves_by_partition& running) {
    for (topic_description& topic : topics)
      std::erase_if(topic.partitions,
                    [&](const auto& each) { return !is_under_replicated(topic.name, each, running); });
    std::erase_if(topics, [](const auto& topic) { return !topic.failure && topic.partitions.empty(); });
  };
  drop_healthy({});
  if (std::ranges::all_of(topics, [](const auto& topic) { return topic.partitions.empty(); })) return;
  if (!moves) {
    moves.emplace();
    error unknown;
    for (const reassignment& each : admin.for_details()->list_reassignments({}, unknown))
      moves->emplace(each.partition, each);
    if (unknown) notice("replicas that a reassignment is adding count as out of sync: " + unknown.message());
  }
  drop_healthy(*moves);
}

/// Describes several topics with two calls, since each call takes a round trip to the brokers.
void describe_together(admin_session& admin, const topics_describe_options& options, bool are_named,
                       const std::vector<std::string>& names, std::optional<moves_by_partition>& moves, context& work,
                       failures& wrong) {
  std::vector<topic_description> topics = admin->describe_topics(names);
  if (options.under_replicated) keep_under_replicated(admin, moves, topics);
  std::set<topic_partition> led;
  for (const topic_description& topic : topics) {
    for (const partition_description& each : topic.partitions) {
      if (each.leader >= 0) led.insert({topic.name, each.partition});
    }
  }
  bounds_map bounds = look_up_bounds(admin, led);
  for (const topic_description& topic : topics) {
    wrong.add(print_topic(options, are_named, topic, bounds, work.out.text));
    work.out.step();
  }
}

std::vector<std::string> chosen_topics(admin_session& admin, const topics_describe_options& options) {
  if (!options.topics.empty()) return options.topics;
  const name_filter filter("--pattern", options.pattern);
  // Groups and transactions stand still without their internal topics: whoever looks for trouble wants to know.
  const bool all = options.internal || options.under_replicated;
  std::vector<std::string> names = all ? admin->list_topics(true) : matching_topics(*admin, filter);
  std::erase_if(names, [&](const std::string& name) { return !filter.passes(name); });
  if (names.empty() && options.pattern)
    throw error(client_errc::invalid_argument, "no topic matches " + *options.pattern);
  return names;
}

void describe_topics(const topics_describe_options& options, context& work) {
  // Bounds the memory, and the time until the first line.
  constexpr std::ptrdiff_t together = 500;
  admin_session admin(options.cluster, work.interrupted);
  const std::vector<std::string> names = chosen_topics(admin, options);
  // Scripts know the topic if it is the only one on the command line.
  const bool are_named = options.topics.size() != 1;
  if (!options.json && are_named) {
    append_heading(work.out.text, {"topic", "partition", "leader", "replicas", "in_sync", "oldest", "newest"});
  } else if (!options.json) {
    append_heading(work.out.text, {"partition", "leader", "replicas", "in_sync", "oldest", "newest"});
  }
  failures wrong;
  std::optional<moves_by_partition> moves;
  for (auto at = names.begin(); at != names.end();) {
    const auto end = at + std::min(together, names.end() - at);
    try {
      describe_together(admin, options, are_named, {at, end}, moves, work, wrong);
    } catch (const error& failure) {
      wrong.add(failure);
    }
    at = end;
  }
  wrong.end(work.out);
}

}  // namespace

void declare_topics_describe(command_set& program) {
  const shared_options<topics_describe_options> options;
  const command describe =
      program.add("topics describe",
                  "Describe the partitions of topics. Columns: topic, partition, leader, replicas, in-sync replicas, "
                  "earliest offset, latest offset. The topic column is omitted if you name exactly one topic.",
                  "Examples:\n"
                  "  kafka-cli topics describe orders\n"
                  "  kafka-cli topics describe --under-replicated  includes internal topics\n"
                  "  kafka-cli topics describe orders --json\n");
  describe.add("NAME,-t,--topic", options->topics, "Topic names (default: all)");
  describe.add("--pattern", options->pattern, "Select all topics whose full name matches this regular expression");
  describe.flag("--internal", options->internal, "Include internal topics");
  describe.flag("--under-replicated", options->under_replicated,
                "Show only partitions that have no leader or have an out-of-sync replica, other than one that a "
                "reassignment is adding");
  describe.flag("--under-replicated-partitions", options->under_replicated, "Same as --under-replicated").hidden();
  describe.flag("--json", options->json, "Print one JSON object per topic");
  describe.runs(describe_topics, options, client_kind::admin, [](topics_describe_options& read) {
    if (!read.topics.empty() || read.pattern) check_names_or_pattern(read.topics, read.pattern);
  });
}

}  // namespace kafka::cli
