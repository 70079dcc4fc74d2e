// SPDX-License-Identifier: Apache-2.0
// Runs one row of fleets.txt, which describes the arguments. It uses only public headers, so it also builds against an
// earlier release.
#include <sys/resource.h>

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <map>
#include <memory>
#include <stdexcept>

#include "fleet/clients.hpp"
#include "fleet/listeners.hpp"
#include "random/world/world.hpp"

namespace kafka::test::fleet {
namespace {

using namespace std::chrono_literals;

constexpr int skipped = 77;
constexpr auto give_up_time = 5min;
/// For a producer's next record, a back-off and the round trips of a start.
constexpr double slack_seconds = 3;

struct row {
  explicit row(const std::vector<std::string>& words)
      : clients(std::stoi(words.at(0))), library(words.at(1)), role(words.at(2)), event(words.at(3)) {
    for (std::size_t at = 4; at < words.size(); ++at) {
      const std::size_t equals = words[at].find('=');
      numbers.at(words[at].substr(0, equals)) = std::stoi(words[at].substr(equals + 1));
    }
  }
  int operator[](const std::string& name) const { return numbers.at(name); }

  int clients;
  std::string library;
  std::string role;
  std::string event;
  std::map<std::string, int> numbers{{"nodes", 3},    {"addresses", 1},   {"accept", 0},  {"handshake", 0},
                                     {"backlog", 50}, {"limit", 100'000}, {"length", 20}, {"metrics", 0},
                                     {"seed", 1},     {"seconds", 0},     {"sockets", 0}};
};

class trial {
 public:
  explicit trial(const row& of) : of_(of) {
    cluster_.create_topic("t", nodes_);
    for (int node = 1; node <= nodes_; ++node) cluster_.move_leader("t", node - 1, node);
  }

  bool passes() {
    if (of_.event == "start") limit_brokers();
    for (int number = 0; number < of_.clients; ++number) fleet_.push_back(start(number));
    if (of_.event != "start") disturb();
    const double seconds = recovery();
    // One for metadata and one for each leader. A member has two more to its coordinator.
    const int necessary = of_.clients * (nodes_ + (of_.role == "members" ? 3 : 1));
    const double needed = necessary * std::max(of_["accept"], of_["handshake"]) / 1000.0 / nodes_;
    std::cout.precision(1);
    std::cout << std::fixed << seconds << " s, " << brokers_.sockets << " sockets, " << brokers_.queued << " queued; "
              << necessary << " connections take " << needed << " s\n"
              << std::flush;
    return seconds <= (of_["seconds"] != 0 ? of_["seconds"] : 2 * needed + slack_seconds) &&
           (of_["sockets"] == 0 || brokers_.sockets <= of_["sockets"]);
  }

 private:
  [[nodiscard]] std::unique_ptr<application> start(int number) const {
    const bool is_native = of_.library == "both" ? number % 2 == 0 : of_.library == "c++";
    const std::string& servers = brokers_.bootstrap_servers();
    const std::string group = "group " + std::to_string(number);
    std::unique_ptr<application> out;
    if (of_.role == "members" && is_native) {
      out = std::make_unique<native_member>(servers, group);
    } else if (of_.role == "members") {
      out = std::make_unique<rdkafka_member>(servers, group);
    } else if (is_native) {
      out = std::make_unique<native_sender>(servers, nodes_);
    } else {
      out = std::make_unique<rdkafka_sender>(servers, nodes_);
    }
    if (of_["metrics"] != 0) out->read_metrics();
    return out;
  }
  void limit_brokers() {
    brokers_.limit({1ms * of_["accept"], 1ms * of_["handshake"], static_cast<std::size_t>(of_["backlog"]),
                    static_cast<std::size_t>(of_["limit"])});
    brokers_.sockets = brokers_.queued = 0;
  }
  void disturb() {
    using enum listeners::state;
    const std::map<std::string, listeners::state> events{
        {"restart", stopped}, {"pause", paused}, {"partition", vanished}};
    if (recovery() > 10) throw std::runtime_error("the fleet has not started");
    work(3s);
    limit_brokers();
    brokers_.set_state(events.at(of_.event));
    work(1s * of_["length"]);
    brokers_.set_state(running);
  }
  void work(std::chrono::milliseconds time) {
    for (const auto end = clock::now() + time; clock::now() < end;) {
      brokers_.run_for(200ms);
      for (const auto& one : fleet_) one->work();
    }
  }
  /// The seconds until every client has used every partition.
  double recovery() {
    const auto begin = clock::now();
    for (const auto& one : fleet_) one->served.clear();
    for (int partition = 0; partition < nodes_; ++partition) cluster_.append("t", partition, {{.value = "v"}});
    const auto waits = [this](const auto& one) { return std::ssize(one->served) < nodes_; };
    while (std::ranges::any_of(fleet_, waits) && clock::now() < begin + give_up_time) work(1ms);
    return std::chrono::duration<double>(clock::now() - begin).count();
  }

  const row& of_;
  const int nodes_ = of_["nodes"];
  fake_cluster cluster_{
      {.nodes = nodes_, .broker_configs = {{"group.initial.rebalance.delay.ms", "0"}}, .recorded_requests_max = 0}};
  listeners brokers_{cluster_, nodes_, of_["addresses"] > 1};
  std::vector<std::unique_ptr<application>> fleet_;
};

bool has_descriptors_for(const row& wanted) {
  rlimit limit{};
  ::getrlimit(RLIMIT_NOFILE, &limit);
  limit.rlim_cur = limit.rlim_max;
  return ::setrlimit(RLIMIT_NOFILE, &limit) == 0 &&
         limit.rlim_cur >= static_cast<rlim_t>(wanted.clients * 8 * (wanted["nodes"] + 1));
}

}  // namespace
}  // namespace kafka::test::fleet

int main(int count, char** words) {
  using namespace kafka::test;
  const fleet::row wanted({words + 1, words + count});
  if (!fleet::has_descriptors_for(wanted)) return fleet::skipped;
  world::enter(static_cast<std::uint64_t>(wanted["seed"]), world::threading::serial, INT64_MAX / 2, std::abort);
  world::forbid_preemption();
  std::_Exit(fleet::trial(wanted).passes() ? 0 : 1);
}
