// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "cli/commands/commands.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/failures.hpp"
#include "cli/session/topic_choice.hpp"
#include "cli/session/topic_offsets.hpp"
#include "cli/text/escapes.hpp"
#include "cli/text/json_text.hpp"
#include "cli/text/table.hpp"

namespace kafka::cli {
namespace {

struct topics_list_options {
  cluster_options cluster = {};
  bool internal = false;
  bool json = false;
  bool sizes = false;
  std::optional<std::string> filter = {};
};

constexpr const char* topics_examples =
    "Examples:\n"
    "  kafka-cli topics list --filter 'orders.*' --sizes\n"
    "  kafka-cli topics describe orders --json\n"
    "  kafka-cli topics create orders --partitions 6 --replication-factor 3 --config retention.ms=3600000\n"
    "  kafka-cli topics delete orders --yes\n";

void list_names(const std::vector<std::string>& names, bool json, context& work) {
  std::string& out = work.out.text;
  if (json) out += '[';
  bool first = true;
  for (const std::string& name : names) {
    if (json) {
      if (!first) out += ',';
      append_json(out, bytes_view(name));
      first = false;
    } else {
      append_visible(out, name);
      out += '\n';
    }
    work.out.step();
  }
  if (json) out += "]\n";
}

struct topic_size {
  std::size_t partitions = 0;
  std::size_t replicas = 0;
  /// The distance between the oldest and the newest offsets. Markers of transactions take offsets, too, and so do
  /// records that were compacted. Not known if that of a partition is not.
  std::optional<std::int64_t> offsets = 0;
  /// On all brokers together.
  std::int64_t bytes = 0;
};

/// One call for all offsets and one for the disks, whatever the number of topics.
std::map<std::string, topic_size> measure(admin_session& admin, const std::vector<std::string>& names,
                                          failures& wrong) {
  std::map<std::string, topic_size> out;
  std::set<topic_partition> led;
  for (const topic_description& topic : admin->describe_topics(names)) {
    if (!wrong.passes(topic.failure)) continue;
    topic_size& size = out[topic.name];
    size.partitions = topic.partitions.size();
    for (const partition_description& each : topic.partitions) {
      size.replicas += each.replicas.size();
      if (each.leader < 0) {
        // Asked for together with the others, its offsets would hide theirs.
        wrong.add(each.failure);
        size.offsets.reset();
        continue;
      }
      led.insert({topic.name, each.partition});
    }
  }
  for (const auto& [where, bounds] : look_up_bounds(admin, led)) {
    std::optional<std::int64_t>& offsets = out[where.topic].offsets;
    if (!wrong.passes(bounds.failure)) {
      offsets.reset();
    } else if (offsets) {
      *offsets += bounds.newest - bounds.oldest;
    }
  }
  for (const log_directory& each : admin->describe_log_dirs()) {
    wrong.add(each.failure);
    for (const stored_replica& replica : each.replicas) {
      const auto found = out.find(replica.partition.topic);
      if (found != out.end()) found->second.bytes += replica.bytes;
    }
  }
  return out;
}

/// The topics with offsets that are known to have no record: they are compacted, or had transactions.
std::set<std::string> find_gaps(admin_session& admin, const std::vector<std::string>& names) {
  std::set<std::string> out;
  std::vector<config_resource> topics;
  topics.reserve(names.size());
  for (const std::string& name : names) topics.push_back({config_resource::kind::topic, name});
  error unknown;
  for (const config_description& description : admin->describe_configs(topics, unknown)) {
    for (const config_entry& one : description.entries) {
      if (one.name == "cleanup.policy" && one.value && one.value->find("compact") != std::string::npos)
        out.insert(description.resource.name);
    }
  }
  std::vector<topic_partition> partitions;
  for (const topic_description& topic : admin->describe_topics(names, unknown)) {
    for (const partition_description& each : topic.partitions) {
      if (each.leader >= 0 && !out.contains(topic.name)) partitions.push_back({topic.name, each.partition});
    }
  }
  for (const partition_producers& description : admin->describe_producers(partitions, unknown)) {
    // A coordinator has written a marker for them.
    if (std::any_of(description.producers.begin(), description.producers.end(),
                    [](const active_producer& each) { return each.coordinator_epoch >= 0; }))
      out.insert(description.partition.topic);
  }
  return out;
}

void list_sizes(admin_session& admin, const std::vector<std::string>& names, bool json, context& work) {
  failures wrong;
  std::string& out = work.out.text;
  // The member "records" is older than "offsets". Scripts still get it where it is right.
  const std::set<std::string> with_gaps = json ? find_gaps(admin, names) : std::set<std::string>{};
  if (!json) append_heading(out, {"topic", "partitions", "replicas", "offsets", "bytes"});
  for (const auto& [name, size] : measure(admin, names, wrong)) {
    append_line(out, json,
                {{"topic", name},
                 {"partitions", size.partitions},
                 {"replicas", size.replicas},
                 {"records", size.offsets, with_gaps.contains(name) ? cell::form::none : cell::form::json},
                 {"", size.offsets, cell::form::table},
                 {"bytes", size.bytes},
                 {"offsets", size.offsets, cell::form::json}});
    work.out.step();
  }
  wrong.end(work.out);
}

void list_topics(const topics_list_options& options, context& work) {
  const name_filter filter("--filter", options.filter);
  admin_session admin(options.cluster, work.interrupted);
  std::vector<std::string> names = options.internal ? admin->list_topics(true) : matching_topics(*admin, filter);
  std::erase_if(names, [&](const std::string& name) { return !filter.passes(name); });
  if (options.sizes) {
    list_sizes(admin, names, options.json, work);
  } else {
    list_names(names, options.json, work);
  }
}

}  // namespace

void declare_topics_list(command_set& program) {
  program.add_family("topics", "List, describe, create, alter and delete topics", topics_examples);
  const shared_options<topics_list_options> options;
  const command list = program.add("topics list", "List topics, one per line", topics_examples);
  list.flag("--internal", options->internal, "Include internal topics");
  list.add("--filter", options->filter, "Show only names that fully match this regular expression");
  list.flag("--sizes", options->sizes,
            "Also show the number of partitions, replicas, offsets in use (records and transaction markers) and bytes "
            "on disk");
  list.flag("--json", options->json, "Print a JSON array of names or, with --sizes, one JSON object per topic");
  list.runs(list_topics, options);
}

}  // namespace kafka::cli
