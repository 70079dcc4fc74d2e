// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cstdio>
#include <map>

#include "cli/commands/commands.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/failures.hpp"
#include "cli/session/topic_choice.hpp"
#include "cli/text/json_text.hpp"
#include "cli/text/table.hpp"

namespace kafka::cli {
namespace {

struct topics_rate_options {
  cluster_options cluster = {};
  std::vector<std::string> topics = {};
  std::optional<std::string> filter = {};
  watch_options watch = {};
  bool json = false;
};

/// The sum of the newest offsets of each topic, at one moment. Not known if one of them is not.
struct topic_ends {
  std::chrono::steady_clock::time_point at{};
  std::map<std::string, std::optional<std::int64_t>> sums = {};
  /// Why something is not known.
  std::vector<error> wrong = {};
};

topic_ends look_up_topic_ends(admin_session& admin, const std::vector<std::string>& names) {
  std::vector<assignment> queries;
  topic_ends out;
  const auto miss = [&out](const std::string& topic, const error& why) {
    out.sums[topic].reset();
    out.wrong.push_back(why);
  };
  for (const topic_description& topic : admin->describe_topics(names)) {
    out.sums[topic.name] = 0;
    if (topic.failure) miss(topic.name, topic.failure);
    for (const partition_description& each : topic.partitions) {
      // Asked for together with the others, the end of a partition without a leader would hide theirs.
      if (each.leader < 0) {
        miss(topic.name, each.failure);
      } else {
        queries.push_back({topic.name, each.partition, position::newest()});
      }
    }
  }
  for (const offset_result& each : admin->list_offsets(queries)) {
    std::optional<std::int64_t>& sum = out.sums[each.topic];
    if (each.failure) {
      miss(each.topic, each.failure);
    } else if (sum) {
      *sum += each.offset;
    }
  }
  out.at = std::chrono::steady_clock::now();
  return out;
}

void show_rates(const topic_ends& before, const topic_ends& after, bool json, context& work) {
  const double seconds = std::chrono::duration<double>(after.at - before.at).count();
  std::string& out = work.out.text;
  if (!json) append_heading(out, {"topic", "records_per_second", "newest"});
  for (const auto& [topic, sum] : after.sums) {
    const std::optional<std::int64_t> earlier = before.sums.at(topic);
    char rate[64] = "";
    if (sum && earlier) {
      const std::int64_t added = std::max<std::int64_t>(0, *sum - *earlier);
      std::snprintf(rate, sizeof rate, "%.1f", static_cast<double>(added) / seconds);
    }
    if (json) {
      out += '{';
      append_json_text(out, "topic", topic);
      append_json_name(out, "records_per_second");
      out += *rate ? rate : "null";
      append_json_number(out, "newest", sum);
      out += "}\n";
    } else {
      append_row(out, {topic, rate, text_of(sum)});
    }
    work.out.step();
  }
}

void measure_rates(const topics_rate_options& options, context& work) {
  const name_filter filter("--filter", options.filter);
  admin_session admin(options.cluster, work.interrupted);
  std::vector<std::string> names = options.topics.empty() ? matching_topics(*admin, filter) : options.topics;
  std::erase_if(names, [&](const std::string& name) { return !filter.passes(name); });
  throw_failure(admin->describe_topics(names));
  topic_ends before = look_up_topic_ends(admin, names);
  work.interrupted.wait_until(before.at + options.watch.interval);
  failures wrong;
  watch(options.watch, work.out, work.interrupted, [&] {
    topic_ends now = look_up_topic_ends(admin, names);
    for (const error& why : now.wrong) wrong.add(why);
    show_rates(before, now, options.json, work);
    before = std::move(now);
    return true;
  });
  wrong.end(work.out);
}

}  // namespace

void declare_topics_rate(command_set& program) {
  const shared_options<topics_rate_options> options;
  const command rate = program.add(
      "topics rate",
      "Measure how fast topics are written to. Columns: topic, records per second, sum of the latest offsets.",
      "Examples:\n"
      "  kafka-cli topics rate --watch\n"
      "  kafka-cli topics rate orders --interval 10s\n"
      "The rate is measured over one --interval. Unknown values are printed as - (null in JSON). The exit "
      "code is 1 if any topic, broker or partition could not be queried.\n");
  rate.add("NAME,-t,--topic", options->topics, "Topic names (default: all)");
  rate.add("--filter", options->filter, "Show only names that fully match this regular expression");
  declare_watch(rate, options->watch);
  rate.flag("--json", options->json, "Print one JSON object per line");
  rate.runs(measure_rates, options, client_kind::admin, [](topics_rate_options& read) { read.watch.finish(); });
}

}  // namespace kafka::cli
