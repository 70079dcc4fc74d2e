// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/team.hpp"

#include <algorithm>
#include <sstream>
#include <utility>

#include "bench/program/load/left_runs.hpp"
#include "bench/program/load/schedule.hpp"

namespace kafka::bench {

namespace {

constexpr std::string_view line_start = "kafka-bench-step";
/// The kinds of lines besides the steps.
constexpr char shared_line = '=';
constexpr char heartbeat_line = '.';
constexpr double heartbeat_seconds = 2;

template <class Value>
std::string absent_from(const std::map<std::uint64_t, Value>& have, std::uint64_t processes) {
  std::uint64_t first = 0;
  while (have.contains(first)) ++first;
  const std::uint64_t count = processes - have.size();
  return "process " + std::to_string(first) + (count > 1 ? " and " + std::to_string(count - 1) + " more" : "");
}

}  // namespace

team::team(const workload& load, const client_settings& clients, std::string topic)
    : load_(load),
      topic_(std::move(topic)),
      // Another client.id, so that a quota for the load does not hold these up.
      producer_({.bootstrap_servers = clients.producer.bootstrap_servers,
                 .client_id = "kafka-bench-team",
                 .connection = clients.producer.connection,
                 .linger = {},
                 .allow_auto_create_topics = false,
                 .log = clients.producer.log}),
      consumer_({.bootstrap_servers = clients.consumer.bootstrap_servers,
                 .client_id = "kafka-bench-team",
                 .connection = clients.consumer.connection,
                 .offset_reset = offset_reset::earliest,
                 .log = clients.consumer.log}) {
  consumer_.assign({{.topic = topic_, .partition = 0, .from = position::oldest()}});
}

std::string team::run_of(const admin_config& cluster, const std::string& topic) {
  consumer reader({.bootstrap_servers = cluster.bootstrap_servers,
                   .client_id = "kafka-bench-team",
                   .connection = cluster.connection,
                   .log = cluster.log});
  reader.assign({{.topic = topic, .partition = 0, .from = position::oldest()}});
  std::string id;
  for (const std::int64_t begun = load_time(); seconds_between(begun, load_time()) < 10;) {
    for (const record_view& record : reader.poll(std::chrono::milliseconds(100))) {
      std::istringstream line(record.value().str());
      std::string start;
      char kind = 0;
      std::uint64_t index = 0;
      if (!(line >> start >> kind >> index) || start != line_start) return {};
      if (std::uint32_t tag = 0; static_cast<step>(kind) == step::created && line >> tag) return run_id(topic, tag);
      id = topic;
    }
    if (reader.is_at_end({topic, 0})) return id;
  }
  throw error(client_errc::timed_out, "its records could not be fetched within 10 s");
}

void team::write(char kind, const std::string& rest) {
  const std::string line = std::string(line_start) + " " + kind + " " + std::to_string(load_.index) + " " + rest;
  producer_.enqueue({.topic = topic_, .value = line, .partition = 0});
  last_written_ = load_time();
}

void team::announce(step reached, std::int64_t value) {
  write(static_cast<char>(reached), std::to_string(value));
}

void team::stop(stop_cause cause, const std::string& reason) {
  write(static_cast<char>(step::stopped), std::to_string(int{cause}) + " " + reason);
}

void team::share(const std::string& subject, const std::string& text) {
  write(shared_line, subject + " " + text);
}

void team::listen() {
  error failure;  // a process that cannot read in the end reports whom it waited for
  for (const record_view& record : consumer_.poll({}, failure)) {
    std::istringstream line(record.value().str());
    std::string start;
    char kind = 0;
    std::uint64_t index = 0;
    if (!(line >> start >> kind >> index) || start != line_start || index >= load_.processes) continue;
    if (!last_heard_.empty()) last_heard_[static_cast<std::size_t>(index)] = load_time();
    if (std::string subject; kind == shared_line && line >> subject) {
      std::getline(line >> std::ws, shared_[subject][index]);
    } else if (std::int64_t value = 0; line >> value) {
      announced_[static_cast<step>(kind)].emplace(index, value);
      if (static_cast<step>(kind) == step::stopped && !first_stop_)
        std::getline(line >> std::ws, first_stop_.emplace(index, "").second);
    }
  }
}

std::vector<std::string> team::take(const std::string& subject) {
  const auto found = shared_.find(subject);
  if (found == shared_.end() || found->second.size() != load_.processes) return {};
  std::vector<std::string> texts;
  texts.reserve(found->second.size());
  for (auto& [index, text] : found->second) texts.push_back(std::move(text));
  shared_.erase(found);
  return texts;
}

std::string team::missing(step reached) {
  return absent_from(announced(reached), load_.processes);
}

std::string team::missing(const std::string& subject) {
  return absent_from(shared_[subject], load_.processes);
}

void team::keep_alive() {
  last_heard_.resize(static_cast<std::size_t>(load_.processes), load_time());
  send_heartbeat();
}

void team::send_heartbeat() {
  if (seconds_between(last_written_, load_time()) >= heartbeat_seconds) write(heartbeat_line, "");
}

std::optional<std::uint64_t> team::silent_for(double seconds) const {
  const std::int64_t own = last_heard_.at(static_cast<std::size_t>(load_.index));
  if (seconds_between(own, load_time()) >= seconds) return load_.index;
  const auto oldest = std::ranges::min_element(last_heard_);
  if (seconds_between(*oldest, own) < seconds) return std::nullopt;
  return static_cast<std::uint64_t>(oldest - last_heard_.begin());
}

}  // namespace kafka::bench
