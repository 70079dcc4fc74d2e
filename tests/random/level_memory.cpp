// SPDX-License-Identifier: Apache-2.0
// Checks that a client holds as much memory after many broker restarts and rebalances as after the first
// hundred. It uses the public classes in virtual time, because their engines keep state that the core does not have.
#include <sched.h>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <map>
#include <stdexcept>
#include <string>
#include <string_view>
#include <thread>
#include <type_traits>
#include <utility>

#include <kafka/fake_cluster.hpp>
#include <kafka/kafka.hpp>

#include "base/backoff.hpp"
#include "random/world/world.hpp"

namespace kafka::test {
namespace {

using namespace std::chrono_literals;

constexpr std::int32_t partitions = 3;
constexpr std::uint64_t few_rounds = 100;
/// Queues and pools keep the size of their fullest moment. A producer gains 32 KiB once.
constexpr std::int64_t growth_max = 48 << 10;

void pass(std::chrono::nanoseconds time) {
  world::pass_ns(time.count());
}

void ignore_log(log_level, std::string_view) {}

/// Each client has work(), which is called a few times per round, and counts what shows that it was put to the test.
struct activity {
  std::uint64_t connections = 0;
  std::uint64_t results = 0;
};

class sending {
 public:
  explicit sending(fake_cluster& cluster)
      : producer_({.bootstrap_servers = cluster.bootstrap_servers(), .log = ignore_log}) {}

  void work(std::uint64_t /*round*/) {
    for (std::int32_t index = 0; index < partitions; ++index)
      producer_.send({.topic = "t", .value = "value", .partition = index},
                     [this](const delivery_result& result) { results_ += result ? 1U : 0U; });
  }
  [[nodiscard]] activity done() const { return {producer_.metrics().connections.closed, results_}; }

 private:
  std::atomic<std::uint64_t> results_ = 0;
  producer producer_;
};

/// Two members. One runs a loop, and the other one polls and changes its subscription in each round.
template <class Consumer, group_protocol Protocol = group_protocol::classic>
class reading {
 public:
  explicit reading(fake_cluster& cluster)
      : cluster_(cluster), steady_(settings()), restless_(settings()), loop_([this](const std::stop_token& stop) {
          steady_.subscribe({"t"});
          // Handlers take time, so that brokers stop while records are in hand.
          steady_.run_parallel(2, [this](const auto&) { pass(20ms), ++results_; }, stop, [](const error&) {});
        }) {}

  void work(std::uint64_t round) {
    for (std::int32_t index = 0; index < partitions; ++index) cluster_.append("t", index, {{.value = "value"}});
    if (std::exchange(round_, round) != round) restless_.subscribe({round % 2 == 0 ? "t" : "other"});
    error ignored;
    auto found = restless_.poll(1ms, ignored);
    if constexpr (std::is_same_v<Consumer, share_consumer>) found.accept_all();
  }
  [[nodiscard]] activity done() const {
    activity out{steady_.metrics().connections.closed, results_};
    // A group must also have rebalanced in half of the rounds.
    if constexpr (std::is_same_v<Consumer, consumer>)
      out.connections = std::min(out.connections, steady_.metrics().generations);
    return out;
  }

 private:
  [[nodiscard]] consumer_config settings() const {
    return {.bootstrap_servers = cluster_.bootstrap_servers(),
            .group_id = "g",
            .group_protocol = Protocol,
            .heartbeat_interval = Protocol == group_protocol::classic ? 500ms : consumer_config().heartbeat_interval,
            .log = ignore_log};
  }

  fake_cluster& cluster_;
  std::atomic<std::uint64_t> results_ = 0;
  std::uint64_t round_ = UINT64_MAX;
  Consumer steady_;
  Consumer restless_;
  std::jthread loop_;
};

class administering {
 public:
  explicit administering(fake_cluster& cluster)
      : admin_({.bootstrap_servers = cluster.bootstrap_servers(), .log = ignore_log}) {}

  /// The calls go to any broker, to all brokers, and to the coordinator of a group that is new each time.
  void work(std::uint64_t round) {
    error failure;
    if (++calls_ % 3 == 0) (void)admin_.describe_topics({"t"}, failure);
    if (calls_ % 3 == 1) (void)admin_.list_groups({}, failure);
    if (calls_ % 3 == 2) (void)admin_.describe_groups({"g" + std::to_string(round)}, failure);
    results_ += failure ? 0U : 1U;
  }
  [[nodiscard]] activity done() const { return {admin_.metrics().connections.closed, results_}; }

 private:
  admin admin_;
  std::uint64_t calls_ = 0;
  std::uint64_t results_ = 0;
};

template <class Client>
void restart_brokers(fake_cluster& cluster, Client& client, std::uint64_t rounds, std::uint64_t seed) {
  random_source random(seed);
  const auto work_for = [&](std::uint64_t round, std::uint64_t time_ms) {
    client.work(round);
    pass(std::chrono::milliseconds(time_ms));
  };
  for (std::uint64_t round = 0; round < rounds; ++round) {
    const auto node = static_cast<std::int32_t>(1 + random.below(3));
    work_for(round, random.below(30));
    cluster.stop_node(node);
    pass(std::chrono::milliseconds(random.below(100)));
    cluster.start_node(node);
    // As the election of preferred leaders does. Otherwise all partitions would end up on one node.
    cluster.move_leader("t", node - 1, node);
    work_for(round, 500);
    work_for(round, 500);
  }
  for (int count = 0; count < 10; ++count) work_for(rounds, 500);
  // Each connection has buffers, and it is chance how many are open.
  for (std::int32_t node = 1; node <= 3; ++node) cluster.stop_node(node);
  pass(5s);
}

/// The cluster is on the same heap. So a client holds what its end frees, plus what nothing frees.
template <class Client>
std::int64_t held_after(std::uint64_t rounds, std::uint64_t seed) {
  const std::int64_t at_first = world::heap_bytes();
  std::int64_t freed = 0;
  activity seen;
  {
    fake_cluster cluster({.nodes = 3,
                          .broker_configs = {{"group.consumer.heartbeat.interval.ms", "500"},
                                             {"group.share.min.heartbeat.interval.ms", "500"},
                                             {"group.share.heartbeat.interval.ms", "500"}},
                          .recorded_requests_max = 0});
    for (const char* topic : {"t", "other"}) cluster.create_topic(topic, partitions, {.replication_factor = 3});
    // On a thread of its own, so that what the library keeps for each thread is counted too.
    std::thread([&] {
      Client client(cluster);
      restart_brokers(cluster, client, rounds, seed);
      seen = client.done();
      freed = world::heap_bytes();
    }).join();
    freed -= world::heap_bytes();
  }
  if (seen.connections < rounds / 2 || seen.results < rounds) {
    throw std::runtime_error("only " + std::to_string(seen.connections) + " reconnects or rebalances and " +
                             std::to_string(seen.results) + " results in " + std::to_string(rounds) + " rounds");
  }
  return freed + world::heap_bytes() - at_first;
}

/// The threads take turns, which is cheapest on one processor.
void stay_on_this_processor() {
  cpu_set_t set;
  CPU_ZERO(&set);
  CPU_SET(static_cast<std::size_t>(std::max(::sched_getcpu(), 0)), &set);
  ::sched_setaffinity(0, sizeof set, &set);
}

int check(std::string_view name, std::uint64_t many_rounds) {
  const std::map<std::string_view, std::int64_t (*)(std::uint64_t, std::uint64_t)> clients{
      {"producer", held_after<sending>},
      {"classic_member", held_after<reading<consumer>>},
      {"consumer_member", held_after<reading<consumer, group_protocol::consumer>>},
      {"share_consumer", held_after<reading<share_consumer>>},
      {"admin", held_after<administering>}};
  if (!clients.contains(name) || many_rounds <= few_rounds) {
    throw std::invalid_argument(
        "usage: [KAFKA_SIM_FIRST=SEED] level_memory producer|classic_member|consumer_member|share_consumer|admin "
        "ROUNDS (above 100)");
  }
  const char* first = std::getenv("KAFKA_SIM_FIRST");
  const std::uint64_t seed = first ? std::strtoull(first, nullptr, 10) : 1;
  stay_on_this_processor();
  world::enter(seed, world::threading::serial, std::chrono::nanoseconds(24h).count(), [] {
    std::fputs("the program does not end\n", stderr);
    std::_Exit(1);
  });
  const std::int64_t early = clients.at(name)(few_rounds, seed);
  const std::int64_t late = clients.at(name)(many_rounds, seed);
  const std::string report = "seed " + std::to_string(seed) + ": " + std::to_string(early) + " bytes after " +
                             std::to_string(few_rounds) + " rounds, " + std::to_string(late) + " after " +
                             std::to_string(many_rounds);
  std::puts(report.c_str());
  return late - early <= growth_max ? 0 : 1;
}

}  // namespace
}  // namespace kafka::test

int main(int argc, char** argv) try {
  return kafka::test::check(argc == 3 ? argv[1] : "", argc == 3 ? std::strtoull(argv[2], nullptr, 10) : 0);
} catch (const std::exception& failure) {
  std::fprintf(stderr, "%s\n", failure.what());
  return 2;
}
