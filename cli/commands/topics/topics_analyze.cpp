// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <memory>

#include "cli/commands/commands.hpp"
#include "cli/commands/topics/topic_analysis.hpp"
#include "cli/session/compacted_ends.hpp"
#include "cli/session/topic_choice.hpp"
#include "cli/text/moment.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli {
namespace {

struct topics_analyze_options {
  cluster_options cluster = {};
  topic_choice chosen = {};
  std::optional<std::string> from = {};
  reading_range range = {};
  std::int64_t sample = 1'000'000;
  bool read_committed = false;
  bool json = false;
};

using partition_bounds = std::map<topic_partition, offset_bounds>;

std::int64_t offsets_since(admin_session& admin, const partition_bounds& logs, timestamp_ms time) {
  std::vector<assignment> queries;
  queries.reserve(logs.size());
  for (const auto& [where, bounds] : logs) queries.push_back({where.topic, where.partition, position::since(time)});
  std::int64_t sum = 0;
  for (const offset_result& each : admin->list_offsets(queries)) {
    if (each.failure) throw error(each.failure);
    if (each.offset >= 0) sum += std::max<std::int64_t>(0, logs.at({each.topic, each.partition}).newest - each.offset);
  }
  return sum;
}

/// A time since which the partitions have a little more than `wanted` of their `total` offsets. Nothing if no time
/// separates those from the rest. The search goes back from now, because old segments may be in remote storage.
std::optional<timestamp_ms> find_sample_start(admin_session& admin, const partition_bounds& logs, std::int64_t wanted,
                                              std::int64_t total) {
  timestamp_ms late = wall_clock_now();
  // All offsets after a timestamp in the future belong to every sample, and must not crowd out the other partitions.
  std::int64_t found = offsets_since(admin, logs, late);
  wanted += found;
  if (wanted >= total) return std::nullopt;
  timestamp_ms early = late;
  for (timestamp_ms step = 10'000; found < wanted; step *= 4) {
    if (early == 0) return std::nullopt;
    late = early;
    early = std::max<timestamp_ms>(0, late - step);
    found = offsets_since(admin, logs, early);
  }
  while (late - early > 1 && found > wanted + wanted / 4) {
    const timestamp_ms middle = early + (late - early) / 2;
    if (const std::int64_t count = offsets_since(admin, logs, middle); count >= wanted) {
      early = middle;
      found = count;
    } else {
      late = middle;
    }
  }
  return found < total ? std::optional(early) : std::nullopt;
}

/// All partitions start at the same time, because the last N records of each would hide which ones get more.
void choose_sample(admin_session& admin, std::set<topic_partition> partitions, std::int64_t wanted,
                   analysis_scope& scope) {
  // Reading waits for these, and reports them.
  for (const auto& [where, why] : without_leader(admin, partitions)) partitions.erase(where);
  partition_bounds logs = look_up_bounds(admin, partitions);
  std::erase_if(logs, [](const auto& each) { return static_cast<bool>(each.second.failure); });
  std::int64_t total = 0;
  for (const auto& [where, bounds] : logs) total += bounds.newest - bounds.oldest;
  if (total - wanted <= wanted / 4) return;
  const auto start = find_sample_start(admin, logs, wanted, total);
  if (!start) {
    notice("kafka-cli: topics analyze: the timestamps allow no sample, so all " + std::to_string(total) +
           " offsets are read; -o -N reads the last N records of each partition");
    return;
  }
  scope.range.from = {starting_point::kind::timestamp, *start};
  scope.sampled_from = total;
}

analysis_scope look_up_scope(const topics_analyze_options& options, interrupts& interrupted) {
  admin_session admin(options.cluster, interrupted);
  analysis_scope scope;
  scope.topic = options.chosen.topic;
  scope.range = options.range;
  const std::vector<topic_partition> all = partitions_of(admin, {{scope.topic, {}}});
  scope.partition_count = all.size();
  const std::set<topic_partition> chosen = chosen_from({all.begin(), all.end()}, options.chosen);
  for (const topic_partition& where : chosen) scope.partitions.push_back(where.partition);
  scope.is_compacted = has_compaction(*admin.for_details(), scope.topic);
  if (!options.from) choose_sample(admin, chosen, options.sample, scope);
  return scope;
}

void analyze_topic(const topics_analyze_options& options, context& work) {
  const analysis_scope scope = look_up_scope(options, work.interrupted);
  consume_options reading;
  reading.command = "topics analyze";
  reading.cluster = options.cluster;
  reading.topics = {scope.topic};
  reading.partitions = scope.partitions;
  reading.range = scope.range;
  reading.read_committed = options.read_committed;
  const bool has_time = scope.range.from.what == starting_point::kind::timestamp;
  const auto tally = std::make_unique<topic_tally>(scope.partition_count, has_time ? scope.range.from.value : -1);
  const auto report = [&](bool is_complete) {
    constexpr std::size_t keys_shown = 10;
    if (!is_complete && tally->records == 0) return;
    const topic_analysis analysis{scope, *tally, is_complete, tally->by_records.top(keys_shown),
                                  tally->by_bytes.top(keys_shown)};
    (options.json ? append_analysis_json : append_analysis)(work.out.text, analysis);
    work.out.flush();
  };
  try {
    scan_records(std::move(reading), *tally, work);
  } catch (const error&) {
    report(false);
    throw;
  }
  report(!work.interrupted);
}

}  // namespace

void declare_topics_analyze(command_set& program) {
  const shared_options<topics_analyze_options> options;
  const command analyze = program.add(
      "topics analyze", "Read a topic and report uneven partitions, hot keys, sizes, batching and compression",
      "Examples:\n"
      "  kafka-cli topics analyze orders  a large topic is sampled\n"
      "  kafka-cli topics analyze orders -o -1h  the last hour\n"
      "  kafka-cli topics analyze orders -o :end --json  all records\n"
      "The command joins no group. After Ctrl-C or an error, it reports the records that it has read. Findings do not "
      "change the exit code.\n");
  analyze.add("NAME,-t,--topic", options->chosen.topic, "Topic name").required();
  const option from = analyze.add(
      "-o,--from,--offset", options->from,
      "The range to read, as for consume: -1h (the last hour), -48h:-24h, @TIME:TIME, or :end (all records)");
  analyze
      .add("--sample", options->sample,
           "Without --from, read the latest period that has about this many offsets (default: 1000000)")
      .whole_from(1)
      .excludes(from);
  analyze
      .repeatable("-p,--partition", options->chosen.partitions,
                  "Read only these partitions, such as 0,2 (default: all)")
      .split_at(',')
      .whole_from(0);
  analyze.flag("--read-committed", options->read_committed, "Do not count records of open or aborted transactions");
  analyze.flag("--json", options->json, "Print the report as one JSON object");
  analyze.runs(analyze_topic, options, client_kind::consumer, [](topics_analyze_options& read) {
    if (read.from) read.range = parse_reading_range(*read.from, wall_clock_now());
  });
}

}  // namespace kafka::cli
