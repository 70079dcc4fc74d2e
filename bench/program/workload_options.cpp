// SPDX-License-Identifier: Apache-2.0
#include "bench/program/workload_options.hpp"

#include <cmath>
#include <cstdlib>
#include <utility>

#include <CLI/CLI.hpp>

#include "bench/program/units.hpp"
#include "cli/text/usage_error.hpp"
#include "system/number.hpp"

namespace kafka::bench {
namespace {

bool set_whole(std::uint64_t& to, std::optional<double> value) {
  if (!value || *value > 1e18 || std::abs(*value - std::round(*value)) > 1e-6) return false;
  to = static_cast<std::uint64_t>(std::round(*value));
  return true;
}

bool set_rate(workload& to, const std::string& text) {
  to.pace = text == "auto" ? pace::search : text == "max" ? pace::flat_out : pace::fixed;
  to.rate = parse_rate(text, to.size).value_or(0);
  return to.pace != pace::fixed || to.rate > 0;
}

/// `p99=50ms`, `ack-max=1s`.
bool add_limit(workload& to, std::string_view text) {
  latency_limit limit{.until_acknowledged = text.starts_with("ack-")};
  if (limit.until_acknowledged) text.remove_prefix(4);
  const std::size_t equals = text.find('=');
  const std::string_view name = text.substr(0, equals);
  if (equals == std::string_view::npos || (name != "max" && !name.starts_with('p'))) return false;
  const std::optional<double> percent = name == "max" ? 100 : system::parse_double(name.substr(1));
  // Without a unit, people would mean milliseconds here, and seconds everywhere else.
  const std::string_view time = text.substr(equals + 1);
  if (system::parse_double(time)) return false;
  const std::optional<double> seconds = parse_seconds(time);
  if (!percent || !(*percent > 0 && *percent <= 100) || !seconds || *seconds > workload::seconds_max) return false;
  limit.share = *percent / 100;
  limit.seconds = *seconds;
  to.limits.push_back(limit);
  return true;
}

bool set_compressibility(workload& to, std::string_view text) {
  const bool is_percent = text.ends_with('%');
  to.zero_share = system::parse_double(text.substr(0, text.size() - (is_percent ? 1 : 0)));
  if (to.zero_share && is_percent) *to.zero_share /= 100;
  return to.zero_share >= 0 && to.zero_share <= 1;
}

bool set_disk_budget(workload& to, std::string_view text) {
  // Without a unit, people might mean either.
  if (!text.ends_with('%'))
    return text.ends_with('B') && set_whole(to.disk_bytes, parse_bytes(text)) && to.disk_bytes != 0;
  to.disk_share = system::parse_double(text.substr(0, text.size() - 1)).value_or(0) / 100;
  return to.disk_share > 0 && to.disk_share <= 1;
}

}  // namespace

workload_options::workload_options(CLI::App& app) : app_(app) {
  add_topics();
  add_records();
  add_load();
  add_processes();
}

void workload_options::add_topics() {
  heading_ = "Topics and clients";
  const std::vector<CLI::Option*> creating{
      add_count("--topics", &workload::topics, "How many topics to create (default: 1)"),
      add_count("-p,--partitions", &workload::partitions,
                "Partitions per topic (default: 12; a search or --rate max rounds up to a multiple of the brokers)"),
      add_count("-r,--replication", &workload::replication, "The replication factor (default: that of the brokers)"),
      add("--topic-config", {"KEY=VALUE", "key=value"}, "A setting of the topics (repeatable)",
          [](workload& to, const std::string& text) {
            const std::size_t equals = text.find('=');
            if (equals == 0 || equals == std::string::npos) return false;
            set_value(to.topic_configs, text.substr(0, equals), text.substr(equals + 1));
            return true;
          })
          ->take_all(),
      app_.add_flag("--keep-topics")->description("Do not delete the topics at the end")->group(heading_)};
  CLI::Option* const existing =
      add("-t,--topic", {"NAME", "a name"}, "Write to this existing topic instead of creating any (repeatable)",
          [](workload& to, const std::string& text) { return to.existing_topics.push_back(text), !text.empty(); });
  for (CLI::Option* each : creating) existing->take_all()->excludes(each);
  add_count("--producers", &workload::producers, "Producers per topic (default: 1; a search adds more)");
  add_count("--groups", &workload::groups, "Consumer groups per topic; 0 only writes (default: 1)");
  add_count("--members", &workload::members, "Members per group (default: 1; a search adds more)");
}

void workload_options::add_records() {
  heading_ = "Records";
  add_bytes("-s,--size", &workload::size, "The size of each value, at least 24 bytes (default: 1KiB)");
  CLI::Option* const kind =
      add("--payload", {"KIND", "json, random or a file"},
          "json (like application logs), random (incompressible), or a file that is cut into values (default: json)",
          [](workload& to, const std::string& text) {
            to.payload = text;
            to.zero_share.reset();
            to.pool_size = 0;
            return !text.empty();
          });
  add("--compressibility", {"SHARE", "a share such as 0.5 or 50%"},
      "Make this share of each value zeros, and the rest random", set_compressibility)
      ->excludes(kind);
  add_count("--keys", &workload::keys, "How many different keys to use (default: 0, no keys)");
  add("--key-order", {"ORDER", "round-robin or random"}, "round-robin or random (default: round-robin)",
      [](workload& to, const std::string& text) {
        return (to.random_keys = text == "random") || text == "round-robin";
      });
  add("--sample", {"FILE", "a file"},
      "Send these records over and over: a value per line, or the output of kafka-cli consume --json",
      [](workload& to, const std::string& text) { return to.use_sample(text), true; })
      ->excludes("--size", "--payload", "--compressibility", "--keys", "--key-order");
}

void workload_options::add_load() {
  heading_ = "Load";
  add("--rate", {"RATE", "a rate such as 50k or 100MB, max or auto"},
      "Records per second (50k) or bytes per second (100MB) of all producers; max for flat out; auto to search for the "
      "highest sustainable rate (default: auto)",
      set_rate);
  add_time("-d,--duration", &workload::seconds, "How long to measure (default: 30s)");
  add_time("--warm-up", &workload::warm_up_seconds, "How long to send before that (default: 5s)");
  add_time("--step", &workload::step_seconds, "How long a search tries each rate (default: 5s)");
  add_time("--drain", &workload::drain_seconds,
           "How long to wait at the end for acknowledgements, and then for the consumers (default: 30s)");
  add_bytes("--backlog", &workload::backlog_bytes,
            "Pause the consumers until this much is unread, and let them catch up before the measurement");
  add("--disk-budget", {"SIZE", "a size such as 100GB, or a share such as 80%"},
      "End the run when it has written this much (100GB), or used this share of a broker's free space (default: 50%; "
      "10GB for a search if the brokers do not report their space)",
      set_disk_budget);
  add("--limit", {"PERCENTILE=TIME", "a limit such as p99=50ms, max=1s or ack-p99.9=20ms"},
      "A limit for the latency until read, such as p99=50ms, or until acknowledged, such as ack-p99=20ms (repeatable)",
      add_limit)
      ->take_all();
  add("--min-rate", {"RATE", "a rate such as 50k or 100MB"}, "Fail if the rate that was reached or found is lower",
      [](workload& to, const std::string& text) {
        return (to.rate_min = parse_rate(text, to.size).value_or(0)) > 0 && to.rate_min < 1e12;
      });

  heading_ = "Output";
  add_text("--title", "TEXT", &workload::title, "A title for the report");
  add_time("-i,--interval", &workload::interval_seconds, "The time between progress lines (default: 1s)");
}

void workload_options::add_processes() {
  heading_ = "Threads and processes";
  add_count("--threads", &workload::threads, "Threads for the clients (default: one per core)");
  add_count("--processes", &workload::processes, "How many processes share the workload (default: 1)");
  add_count("--index", &workload::index, "Which of them this is, from 0 (default: JOB_COMPLETION_INDEX)");
  add_text("--run-name", "NAME", &workload::run_name,
           "The name that they share; it is part of the names of topics and groups");
  add_time("--setup-timeout", &workload::setup_seconds,
           "How long to wait for groups and other processes (default: 5m)");
}

CLI::Option* workload_options::add(const char* names, value_form form, const char* doc, setter set) {
  CLI::Option* const option = app_.add_option(names)->description(doc)->type_name(form.name)->group(heading_);
  entries_.push_back({option, form.expected, std::move(set)});
  return option;
}

CLI::Option* workload_options::add_count(const char* names, std::uint64_t workload::* member, const char* doc) {
  return add(names, {"N", "a whole number"}, doc,
             [member](workload& to, const std::string& text) { return set_whole(to.*member, parse_count(text)); });
}

CLI::Option* workload_options::add_bytes(const char* names, std::uint64_t workload::* member, const char* doc) {
  return add(names, {"SIZE", "a size such as 100, 1KiB or 2GB"}, doc,
             [member](workload& to, const std::string& text) { return set_whole(to.*member, parse_bytes(text)); });
}

CLI::Option* workload_options::add_time(const char* names, double workload::* member, const char* doc) {
  return add(names, {"TIME", "a time such as 30s or 5m"}, doc, [member](workload& to, const std::string& text) {
    return (to.*member = parse_seconds(text).value_or(-1)) >= 0;
  });
}

CLI::Option* workload_options::add_text(const char* names, const char* form, std::string workload::* member,
                                        const char* doc) {
  return add(names, {form, "a text"}, doc,
             [member](workload& to, const std::string& text) { return to.*member = text, true; });
}

void workload_options::apply(workload& to) const {
  for (const entry& each : entries_) {
    for (const std::string& text : each.option->results()) {
      if (!each.set(to, text))
        throw cli::usage_error(each.option->get_name() + ": \"" + text + "\" is not " + each.expected);
    }
  }
  if (app_.count("--producers") != 0) to.producers_given = true;
  if (app_.count("--members") != 0) to.members_given = true;
  if (app_.count("--partitions") != 0) to.partitions_given = true;
  to.keep_topics = app_.count("--keep-topics") != 0;
  if (to.processes == 1 || app_.count("--index") != 0) return;
  // Kubernetes sets it in the pods of an Indexed Job.
  const char* const index = std::getenv("JOB_COMPLETION_INDEX");
  if (!index || !set_whole(to.index, parse_count(index)))
    throw cli::usage_error("--processes needs --index, or JOB_COMPLETION_INDEX");
}

}  // namespace kafka::bench
