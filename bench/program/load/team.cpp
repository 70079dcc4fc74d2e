// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/team.hpp"

#include <sstream>
#include <utility>

namespace kafka::bench {

namespace {

constexpr std::string_view line_start = "kafka-bench-step";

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

void team::announce(step reached, std::int64_t value) {
  const std::string line = std::string(line_start) + " " + static_cast<char>(reached) + " " +
                           std::to_string(load_.index) + " " + std::to_string(value);
  producer_.enqueue({.topic = topic_, .value = line, .partition = 0});
}

void team::listen() {
  error failure;  // a process that cannot read in the end reports whom it waited for
  for (const record_view& record : consumer_.poll({}, failure)) {
    std::istringstream line(record.value().str());
    std::string start;
    char reached = 0;
    std::uint64_t index = 0;
    std::int64_t value = 0;
    if (line >> start >> reached >> index >> value && start == line_start && index < load_.processes)
      announced_[static_cast<step>(reached)].emplace(index, value);
  }
}

std::string team::missing(step reached) {
  const auto& have = announced(reached);
  std::uint64_t first = 0;
  while (have.contains(first)) ++first;
  const std::uint64_t count = load_.processes - have.size();
  return "process " + std::to_string(first) + (count > 1 ? " and " + std::to_string(count - 1) + " more" : "");
}

}  // namespace kafka::bench
