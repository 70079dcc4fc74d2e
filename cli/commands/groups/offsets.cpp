// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/commands.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/failures.hpp"
#include "cli/session/time_lookup.hpp"
#include "cli/session/topic_choice.hpp"
#include "cli/session/topic_offsets.hpp"
#include "cli/text/escapes.hpp"
#include "cli/text/json_text.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/table.hpp"

namespace kafka::cli {
namespace {

struct offsets_options {
  cluster_options cluster = {};
  std::vector<topic_choice> topics = {};
  std::vector<timestamp_ms> times = {};
  bool json = false;
  /// As they were given.
  std::vector<std::string> topic_texts = {};
  std::vector<std::string> time_texts = {};
};

struct partition_offsets {
  topic_partition where;
  std::int64_t oldest = -1;
  std::int64_t newest = -1;
  /// The first offset at or after each time; -1 if there is none.
  std::vector<std::int64_t> since = {};
};

void append_offsets(std::string& out, const partition_offsets& one) {
  out += visible(one.where.topic) + '\t' + std::to_string(one.where.partition) + '\t' + std::to_string(one.oldest) +
         '\t' + std::to_string(one.newest);
  for (const std::int64_t each : one.since) out += '\t' + (each < 0 ? std::string("-") : std::to_string(each));
  out += '\n';
}

void append_json_object(std::string& out, const partition_offsets& one, const std::vector<timestamp_ms>& times) {
  out += '{';
  append_json_text(out, "topic", one.where.topic);
  append_json_number(out, "partition", one.where.partition);
  append_json_number(out, "oldest", one.oldest);
  append_json_number(out, "newest", one.newest);
  append_json_name(out, "since");
  out += '[';
  for (std::size_t index = 0; index < times.size(); ++index) {
    out += index > 0 ? ",{" : "{";
    append_json_number(out, "timestamp", times[index]);
    append_json_number(out, "offset", known(one.since[index]));
    out += '}';
  }
  out += "]}\n";
}

void show_offsets(const offsets_options& options, context& work) {
  admin_session admin(options.cluster, work.interrupted);
  const std::vector<topic_partition> partitions = partitions_of(admin, options.topics);
  const std::map<topic_partition, error> unled = without_leader(admin, {partitions.begin(), partitions.end()});
  // The queries for a partition are adjacent, and so are their results.
  std::vector<assignment> queries;
  for (const topic_partition& where : partitions) {
    if (unled.contains(where)) continue;
    queries.push_back({where.topic, where.partition, position::oldest()});
    queries.push_back({where.topic, where.partition, position::newest()});
    for (const timestamp_ms time : options.times)
      queries.push_back({where.topic, where.partition, position::since(time)});
  }
  const std::vector<offset_result> offsets = list_checked_offsets(admin, options.cluster, work.interrupted, queries);
  failures wrong;
  if (!options.json && options.times.empty()) {
    append_heading(work.out.text, {"topic", "partition", "oldest", "newest"});
  } else if (!options.json) {
    append_heading(work.out.text, {"topic", "partition", "oldest", "newest", "since ..."});
  }
  auto next = offsets.begin();
  for (const topic_partition& where : partitions) {
    if (const auto found = unled.find(where); found != unled.end()) {
      wrong.add(found->second);
      continue;
    }
    partition_offsets one{where};
    error failure;
    for (std::size_t index = 0; index < options.times.size() + 2; ++index, ++next) {
      if (next->failure) failure = next->failure;
      if (index == 0) one.oldest = next->offset;
      if (index == 1) one.newest = next->offset;
      if (index > 1) one.since.push_back(next->offset);
    }
    wrong.add(failure);
    if (failure) continue;
    if (options.json) {
      append_json_object(work.out.text, one, options.times);
    } else {
      append_offsets(work.out.text, one);
    }
    work.out.step();
  }
  wrong.end(work.out);
}

}  // namespace

void declare_offsets(command_set& program) {
  const shared_options<offsets_options> options;
  const command offsets =
      program.add("offsets", "Show the earliest and latest offset of each partition of the given topics",
                  "Examples:\n"
                  "  kafka-cli offsets orders returns:0,2\n"
                  "  kafka-cli offsets orders --since -24h --since -1h --json\n"
                  "Columns: topic, partition, earliest offset, latest offset, and one offset for each --since.\n");
  offsets.add("TOPIC,-t,--topic", options->topic_texts, "Topic, optionally with partitions, such as orders:0,2")
      .required();
  offsets.repeatable(
      "--since", options->time_texts,
      "Also show the first offset at or after this time, or - if there is none (repeatable). A time can be "
      "2026-11-24T08:15Z, 08:15 (today), -48h (48 hours ago), or a Unix timestamp in seconds or milliseconds. "
      "The default time zone is UTC.");
  offsets.flag("--json", options->json, "Print one JSON object per line");
  offsets.runs(show_offsets, options, client_kind::admin, [](offsets_options& read) {
    read.topics = parse_topic_choices(read.topic_texts);
    for (const std::string& time : read.time_texts) read.times.push_back(moment_of("--since", time));
  });
}

}  // namespace kafka::cli
