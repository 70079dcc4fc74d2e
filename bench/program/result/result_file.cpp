// SPDX-License-Identifier: Apache-2.0
#include "bench/program/result/result_file.hpp"

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <cmath>
#include <cstdio>
#include <stdexcept>
#include <type_traits>

#include "base/syntax/utf8.hpp"
#include "bench/program/result/verdict.hpp"
#include "bench/program/units.hpp"

namespace kafka::bench {
namespace {

namespace json = boost::json;
constexpr std::string_view format_name = "kafka-bench-result";

template <class Value, class Wanted>
concept is = std::same_as<std::remove_const_t<Value>, Wanted>;

/// A member that came after release 0.5.0. Its key is left out if it has its default value.
template <class Value>
struct if_set {
  Value& member;
};
template <class Value>
if_set(Value&) -> if_set<Value>;

// --- the keys of each object, for both directions

void keys(is<client_counts> auto& of, const auto& key) {
  key("producers", of.producers);
  key("members", of.members);
}

void keys(is<search_answer> auto& of, const auto& key) {
  key("confirmed_rate", of.confirmed_rate);
  key("failed_rate", of.failed_rate);
  key("clients", of.clients);
  key("enough_producers", of.enough_producers);
  key("enough_members", of.enough_members);
  key("trials", if_set{of.trials});
  key("lower_bound", if_set{of.lower_bound});
  key("disk_budget_needed", if_set{of.disk_budget_needed});
  key("disks_too_small", if_set{of.disks_too_small});
}

void keys(is<cluster_facts> auto& of, const auto& key) {
  key("id", if_set{of.id});
  key("version", if_set{of.version});
  key("replication_factor", if_set{of.replication_factor});
  key("min_in_sync_replicas", if_set{of.min_in_sync_replicas});
  key("brokers", if_set{of.brokers});
}

void keys(is<distribution> auto& of, const auto& key) {
  key("max_ns", of.max);
  key("buckets", of.buckets);
}

void keys(is<broker_figures> auto& of, const auto& key) {
  key("address", of.address);
  key("records", of.records);
  key("batch_bytes", if_set{of.batch_bytes});
  key("bytes_sent", of.bytes_sent);
  key("bytes_fetched", of.bytes_fetched);
  key("requests_failed", of.requests_failed);
  key("throttle_ms", of.throttle_ms);
  key("produce_time", of.produce_time);
}

void keys(is<phase> auto& of, const auto& key) {
  key("kind", of.kind);
  key("start", of.start);
  key("seconds", of.seconds);
  key("rate", of.rate);
  key("given_up", of.given_up);
  key("rejected", of.rejected);
  key("due", of.due);
  key("failed", of.failed);
  key("until_acknowledged", of.until_acknowledged);
  key("until_read", of.until_read);
  key("accepted", of.accepted);
  key("acknowledged", of.acknowledged);
  key("read", of.read);
  key("waiting", of.waiting);
  key("backlog", of.backlog);
  key("stall_seconds", of.stall_seconds);
  key("stall_start", of.stall_start);
  key("rebalances", of.rebalances);
  key("brokers", of.brokers);
  key("cpu_seconds", of.cpu_seconds);
  key("busiest_thread", of.busiest_thread);
  key("late_seconds", of.late_seconds);
  key("blocked", of.blocked);
  key("clients", if_set{of.clients});
  key("cpu_wait", if_set{of.cpu_wait});
  key("cpu_share", if_set{of.cpu_share});
  key("busiest_process", if_set{of.busiest_process});
}

void keys(is<interval> auto& of, const auto& key) {
  key("seconds", of.seconds);
  key("due", of.due);
  key("acknowledged", of.acknowledged);
  key("failed", of.failed);
  key("unsent", of.unsent);
  key("read", of.read);
  key("until_acknowledged", of.until_acknowledged);
  key("until_read", of.until_read);
}

void keys(is<accounts> auto& of, const auto& key) {
  key("due", of.due);
  key("acknowledged", of.acknowledged);
  key("failed", of.failed);
  key("unsent", of.unsent);
  key("read", of.read);
  key("lost", of.lost);
  key("unread", of.unread);
  key("repeated", of.repeated);
  key("out_of_order", of.out_of_order);
  key("truncated", of.truncated);
  key("foreign", of.foreign);
  key("exact", of.exact);
}

void keys(is<latency_limit> auto& of, const auto& key) {
  key("share", of.share);
  key("seconds", of.seconds);
  key("until_acknowledged", of.until_acknowledged);
}

void keys(is<error_count> auto& of, const auto& key) {
  key("count", of.count);
  key("first", of.first);
}

void keys(is<stream_entry> auto& of, const auto& key) {
  key("sent", of.sent);
  key("failed", of.failed);
  key("read", of.read);
}

void keys(is<stream_id> auto& of, const auto& key) {
  key("topic", of.topic);
  key("partition", of.partition);
  key("producer", of.producer);
}

void keys(is<ledger::finished_partition> auto& of, const auto& key) {
  key("topic", of.topic);
  key("partition", of.partition);
  key("group", of.group);
}

void keys(is<ledger> auto& of, const auto& key) {
  key("streams", of.streams);
  key("finished", of.finished);
}

/// A number_set as it is stored.
struct stored_set {
  std::vector<std::pair<std::uint64_t, std::uint64_t>> ranges = {};
  std::uint64_t filled = 0;
};

void keys(is<stored_set> auto& of, const auto& key) {
  key("ranges", of.ranges);
  key("filled", of.filled);
}

void keys(is<run_result> auto& of, const auto& key) {
  key("title", of.title);
  key("id", of.id);
  key("program", of.program);
  key("started_ms", of.started_ms);
  key("processes", of.processes);
  key("indexes", of.indexes);
  key("settings", of.settings);
  key("record_bytes", of.record_bytes);
  key("uncompressed_record_bytes", if_set{of.uncompressed_record_bytes});
  key("cluster", if_set{of.cluster});
  key("groups", of.groups);
  key("limits", of.limits);
  key("rate_min", of.rate_min);
  key("searched", of.searched);
  key("search", if_set{of.search});
  key("interrupted", of.interrupted);
  key("failure", of.failure);
  key("reached_disk_budget", if_set{of.reached_disk_budget});
  key("records", of.records);
  key("errors", of.errors);
  key("read_too_early", of.read_too_early);
  key("peak_memory_bytes", of.peak_memory_bytes);
  key("cores", if_set{of.cores});
  key("phases", of.phases);
  key("interval_seconds", of.interval_seconds);
  key("timeline", of.timeline);
  key("ledger", of.ledger);
}

template <class Value>
concept is_pair = requires(Value pair) { pair.first, pair.second; };

template <class Value>
concept is_optional = requires(Value maybe) { maybe.has_value(); };

// --- writing. Boost.JSON would write 12.5 as 1.25E1.

std::string json_string(std::string_view text) {
  std::string valid;
  while (!text.empty()) {
    const std::size_t length = character_length(text);
    valid += length == 0 ? "\xEF\xBF\xBD" : text.substr(0, length);
    text.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return json::serialize(json::string(valid));
}

/// Ends a list whose elements are each followed by a comma.
void end_list(std::string& to, char bracket) {
  if (to.ends_with(',')) to.pop_back();
  to += bracket;
}

template <class Value>
void write_value(std::string& to, const Value& value);

void write_key(std::string& to, std::string_view name, const auto& value) {
  to.append("\"").append(name).append("\":");
  write_value(to, value);
  to += ',';
}

template <class Value>
void write_key(std::string& to, std::string_view name, const if_set<Value>& value) {
  if (value.member != Value{}) write_key(to, name, value.member);
}

template <class Value>
void write_value(std::string& to, const Value& value) {
  if constexpr (is<Value, bool>) {
    to += value ? "true" : "false";
  } else if constexpr (std::is_integral_v<Value>) {
    to += std::to_string(value);
  } else if constexpr (is<Value, double>) {
    std::array<char, 32> digits{};
    std::snprintf(digits.data(), digits.size(), "%.12g", value);
    to += digits.data();
  } else if constexpr (is_optional<Value>) {
    value ? write_value(to, *value) : void(to += "null");
  } else if constexpr (is<Value, std::string> || is<Value, std::string_view>) {
    to += json_string(value);
  } else if constexpr (is<Value, phase_kind>) {
    to += json_string(to_string(value));
  } else if constexpr (is<Value, number_set>) {
    stored_set stored{.filled = value.filled};
    for (const number_range& each : value.ranges()) stored.ranges.emplace_back(each.begin, each.end);
    write_value(to, stored);
  } else if constexpr (is_pair<Value>) {
    write_value(to += '[', value.first);
    write_value(to += ',', value.second);
    to += ']';
  } else if constexpr (std::ranges::range<Value>) {
    to += '[';
    for (const auto& each : value) write_value(to, each), to += ',';
    end_list(to, ']');
  } else {
    to += '{';
    keys(value, [&to](std::string_view name, const auto& member) { write_key(to, name, member); });
    end_list(to, '}');
  }
}

/// For scripts. All of it follows from the other keys, so reading skips it.
void write_summary(std::string& to, const run_result& run) {
  const verdict found = judge(run);
  to += "\"summary\":{";
  write_key(to, "passed", found.passed);
  write_key(to, "sustained", found.sustained);
  write_key(to, "headline", found.headline);
  write_key(to, "findings", found.findings);
  if (const phase* const main = run.main_phase()) {
    write_key(to, "rate", main->rate);
    write_key(to, "acknowledged_per_second", acknowledged_rate(*main));
    write_key(to, "read_per_second", read_rate(*main));
    const auto bytes = static_cast<double>(run.record_bytes);
    write_key(to, "rate_bytes", main->rate * bytes);
    write_key(to, "acknowledged_bytes_per_second", acknowledged_rate(*main) * bytes);
    write_key(to, "read_bytes_per_second", read_rate(*main) * bytes);
    write_key(to, "compression_ratio", compression_ratio(run, *main));
    for (const bool is_read : {false, true}) {
      if (is_read && !run.has_reading()) continue;
      to += is_read ? "\"until_read_ms\":{" : "\"until_acknowledged_ms\":{";
      for (const auto& [name, share] : shown_percentiles) {
        const auto seconds = is_read ? seconds_until_read(run, *main, share) : seconds_until_acknowledged(*main, share);
        write_key(to, name, seconds ? std::optional(*seconds * 1000) : std::nullopt);
      }
      end_list(to, '}');
      to += ',';
    }
  }
  end_list(to, '}');
  to += ',';
}

// --- reading

void expect(bool holds, const char* what) {
  if (!holds) throw std::invalid_argument(std::string("expected ") + what);
}

json::value parsed(std::string_view text) {
  boost::system::error_code failure;
  json::value top = json::parse(json::string_view(text.data(), text.size()), failure);
  if (failure) throw std::invalid_argument("not JSON: " + failure.message());
  return top;
}

void expect_at_most(std::uint64_t count, std::uint64_t most, const char* what) {
  if (count > most)
    throw std::invalid_argument("it has " + count_text(count) + " " + what + ", but the limit is " + count_text(most));
}

/// No run writes more, and more would take long to show.
void check_counts(const json::object& result) {
  using limit = std::pair<const char*, std::size_t>;
  for (const auto& [name, most] :
       {limit{"settings", 10'000}, {"errors", 10'000}, {"phases", 128}, {"limits", run_result::limits_max}}) {
    const json::value* const list = result.if_contains(name);
    if (list && list->is_array()) expect_at_most(list->get_array().size(), most, name);
  }
}

template <class Value>
void read_value(const json::value& from, Value& to);

void read_key(const json::value& object, std::string_view name, auto& to) {
  expect(object.is_object(), "an object");
  const json::value* const found = object.get_object().if_contains(json::string_view(name.data(), name.size()));
  if (!found) throw std::invalid_argument(std::string(name) + " is missing");
  try {
    read_value(*found, to);
  } catch (const std::invalid_argument& wrong) {
    throw std::invalid_argument(std::string(name) + ": " + wrong.what());
  }
}

template <class Value>
void read_key(const json::value& object, std::string_view name, if_set<Value>& to) {
  if (!object.is_object() || object.get_object().contains(json::string_view(name.data(), name.size())))
    read_key(object, name, to.member);
}

template <class Value>
void read_list(const json::array& from, Value& to) {
  if constexpr (is<Value, phase::trend>) {
    expect(from.size() == to.size(), "ten numbers");
    for (std::size_t index = 0; index < to.size(); ++index) read_value(from[index], to[index]);
  } else if constexpr (is_pair<Value>) {
    expect(from.size() == 2, "a pair");
    read_value(from[0], to.first);
    read_value(from[1], to.second);
  } else if constexpr (requires { typename Value::mapped_type; }) {
    for (const json::value& each : from) {
      std::pair<typename Value::key_type, typename Value::mapped_type> entry;
      read_value(each, entry);
      expect(to.insert(std::move(entry)).second, "different keys");
    }
  } else {
    to.clear();
    for (const json::value& each : from) read_value(each, to.emplace_back());
  }
}

template <class Value>
void read_value(const json::value& from, Value& to) {
  if constexpr (is<Value, bool>) {
    expect(from.is_bool(), "true or false");
    to = from.get_bool();
  } else if constexpr (std::is_arithmetic_v<Value>) {
    boost::system::error_code failure;
    to = from.to_number<Value>(failure);
    expect(!failure && std::abs(static_cast<double>(to)) < 0x1p62, "a number in range");
  } else if constexpr (is<Value, std::string>) {
    expect(from.is_string(), "a text");
    to.assign(from.get_string().data(), from.get_string().size());
  } else if constexpr (is_optional<Value>) {
    read_value(from, to.emplace());
  } else if constexpr (is<Value, phase_kind>) {
    std::string name;
    read_value(from, name);
    for (to = phase_kind::warm_up; to != phase_kind::measure && to_string(to) != name;)
      to = static_cast<phase_kind>(static_cast<int>(to) + 1);
    expect(to_string(to) == name, "the name of a phase");
  } else if constexpr (is<Value, number_set>) {
    stored_set stored;
    read_value(from, stored);
    expect_at_most(stored.ranges.size(), number_set::ranges_max, "ranges");
    to.filled = stored.filled;
    for (const auto& [begin, end] : stored.ranges) to.add({begin, end});
  } else if constexpr (is_pair<Value> || std::ranges::range<Value>) {
    expect(from.is_array(), "a list");
    read_list(from.get_array(), to);
  } else {
    keys(to, [&from](std::string_view name, auto&& member) { read_key(from, name, member); });
  }
  if constexpr (is<Value, distribution>) {
    for (const auto& [highest, times] : to.buckets) to.count += times;
  }
}

}  // namespace

std::string result_json(const run_result& run) {
  std::string text = "{";
  write_key(text, "format", format_name);
  write_key(text, "version", result_version);
  write_summary(text, run);
  keys(run, [&text](std::string_view name, const auto& member) { write_key(text, name, member); });
  end_list(text, '}');
  return text += '\n';
}

run_result parse_result(std::string_view text) {
  // Parsed JSON may need twenty times the memory of its text.
  if (text.size() > 1U << 20U && text.find(format_name) == std::string_view::npos)
    throw std::invalid_argument("not a result of kafka-bench run");
  const json::value top = parsed(text);
  const json::value* const format = top.is_object() ? top.get_object().if_contains("format") : nullptr;
  if (!format || !format->is_string() || format->get_string() != format_name.data())
    throw std::invalid_argument("not a result of kafka-bench run");
  unsigned version = 0;
  read_key(top, "version", version);
  if (version != result_version) {
    throw std::invalid_argument("the result has version " + std::to_string(version) +
                                ", but this kafka-bench reads up to " + std::to_string(result_version));
  }
  check_counts(top.get_object());
  run_result run;
  read_value(top, run);
  expect(!run.indexes.empty() && run.indexes.back() < run.processes &&
             std::ranges::adjacent_find(run.indexes, std::greater_equal()) == run.indexes.end(),
         "ascending indexes below the number of processes");
  expect(run.interval_seconds >= 0.001 && run.timeline.size() <= run_result::intervals_max && run.groups <= 10'000,
         "interval_seconds, timeline and groups within their limits");
  for (const latency_limit& each : run.limits) expect(each.share > 0 && each.share <= 1, "shares up to 1 in limits");
  return run;
}

std::string phase_json(const phase& one) {
  std::string text;
  write_value(text, one);
  return text;
}

phase parse_phase(std::string_view text) {
  phase one;
  read_value(parsed(text), one);
  return one;
}

}  // namespace kafka::bench
