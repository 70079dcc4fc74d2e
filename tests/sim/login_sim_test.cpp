// SPDX-License-Identifier: Apache-2.0
// Brokers reject logins that they have accepted before. A seed decides which brokers do so, when and for how long.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/backoff.hpp"
#include "sim/seeds.hpp"
#include "support/client_fixtures.hpp"
#include "support/simulated_member.hpp"

namespace kafka::test {
namespace {

using namespace std::chrono_literals;
using std::chrono::milliseconds;

constexpr std::int32_t node_count = 3;
constexpr std::int32_t partitions = 3;
/// The longest pause between two logins with its jitter, and the backoffs of the requests that follow.
constexpr auto recovery = 16s;

fake_cluster_options guarded_nodes() {
  fake_cluster_options out = nodes(node_count);
  out.security = {.protocol = security_protocol::sasl_plaintext, .users = {{"alice", "sesame"}}};
  return out;
}

/// Disturbs the logins of such a cluster.
class login_faults {
 public:
  login_faults(std::uint64_t seed, cluster_fixture& target, simulated_network& network)
      : random_(seed), target_(target), network_(network) {
    target.cluster.state().security().session_lifetime = milliseconds(below(2) == 0 ? 0 : 2000 + below(20'000));
    target.create_topic("t", partitions, node_count);
  }

  [[nodiscard]] std::uint64_t below(std::uint64_t bound) { return random_.below(bound); }
  [[nodiscard]] std::int32_t any_partition() { return static_cast<std::int32_t>(below(partitions)); }
  [[nodiscard]] static net::credentials account() {
    return {.mechanism = "PLAIN", .username = "alice", .password = "sesame"};
  }

  /// Up to twenty seconds in which nodes reject logins and drop connections, and leaders move. `work` runs in between.
  void run_episode(const std::function<void()>& work) {
    const steady_time end = network_.now().steady + milliseconds(below(20'000));
    do {
      if (below(4) == 0) reject(static_cast<std::int32_t>(below(node_count + 1)), milliseconds(below(1 << below(16))));
      if (below(20) == 0) target_.cluster.drop_connections(any_node());
      if (below(20) == 0)
        target_.cluster.state().move_leader(target_.partition("t", any_partition()), any_node(), 0ms, network_.now());
      work();
      network_.run_for(milliseconds(1 + below(500)));
    } while (network_.now().steady < end);
    reject(0, 0ms);
  }

  /// Node 0: all nodes. Their clients have to log in again, unless the time is zero.
  void reject(std::int32_t node, milliseconds time) {
    target_.cluster.state().accounts().reject_until(network_.now().steady + time, node);
    for (std::int32_t id = 1; id <= node_count && time > 0ms; ++id) {
      if (node == 0 || node == id) target_.cluster.drop_connections(id);
    }
    network_.pump();
  }

 private:
  [[nodiscard]] std::int32_t any_node() { return static_cast<std::int32_t>(1 + below(node_count)); }

  random_source random_;
  cluster_fixture& target_;
  simulated_network& network_;
};

bool names_rejection(const std::string& text) {
  return text.find("Invalid username or password") != std::string::npos;
}

/// A producer that the brokers have accepted.
class accepted_producer : public producer_fixture {
 public:
  accepted_producer(std::uint64_t seed, const producer_config& settings)
      : producer_fixture(settings, guarded_nodes()), faults(seed, *this, client.network()) {
    client.log_in_with(login_faults::account());
    client.post(client::event::topic_wanted{"t"});
    REQUIRE(client.run_until([this] { return core.view().find("t") != nullptr; }));
  }

  void send_one() {
    const std::int32_t where = faults.any_partition();
    const std::string& value = sent[where].emplace_back(std::to_string(++count));
    REQUIRE(send("t", value, where) == client::accumulator::append_status::appended);
  }
  [[nodiscard]] bool is_idle() const { return records.oldest_batch_id() == records.next_batch_id(); }
  [[nodiscard]] error first_failure() {
    for (const client::completed_batch& one : completed()) {
      if (one.failure) return one.failure;
    }
    return {};
  }

  login_faults faults;
  std::map<std::int32_t, std::vector<std::string>> sent;
  std::size_t count = 0;
};

TEST_CASE("no record fails while brokers reject a producer's logins for less than the delivery timeout", "[seeded]") {
  const seeds tried(200);
  std::size_t reported = 0;
  for (const std::uint64_t seed : tried) {
    INFO(again(seed));
    accepted_producer self(seed, {});
    for (int episode = 0; episode < 2; ++episode) {
      self.faults.run_episode([&] { self.send_one(); });
      REQUIRE(self.client.run_until([&] { return self.is_idle(); }, recovery));
      REQUIRE(self.first_failure() == error());
    }
    for (const auto& [where, values] : self.sent) REQUIRE(self.values("t", where) == values);
    reported += std::ranges::any_of(self.client.log(), names_rejection) ? 1U : 0U;
  }
  if (tried.count >= 20) CHECK(reported > tried.count / 2);
}

TEST_CASE("transactions commit although brokers reject the producer's logins for a while", "[seeded]") {
  for (const std::uint64_t seed : seeds(100)) {
    INFO(again(seed));
    accepted_producer self(seed, {.transactional_id = "mover"});
    const auto call = [&](client::transaction_call::any what) {
      self.faults.reject(static_cast<std::int32_t>(self.faults.below(node_count + 1)),
                         milliseconds(self.faults.below(5000)));
      return self.transact(std::move(what));
    };
    REQUIRE(call(client::transaction_call::init{}) == error());
    REQUIRE(self.transact(client::transaction_call::begin{}) == error());
    self.faults.run_episode([&] { self.send_one(); });
    REQUIRE(call(commit) == error());
    self.client.run_for(1s);
    for (const auto& [where, values] : self.sent) REQUIRE(self.committed_values("t", where) == values);
  }
}

TEST_CASE("while rejections last, logins are rare, and records fail at their deadline with the reason", "[seeded]") {
  for (const std::uint64_t seed : seeds(50)) {
    INFO(again(seed));
    const milliseconds timeout(2000 + random_source(seed).below(40'000));
    accepted_producer self(seed, {.delivery_timeout = timeout});
    for (std::uint64_t left = self.faults.below(6); left > 0; --left) self.send_one();
    REQUIRE(self.client.run_until([&] { return self.is_idle(); }));
    const bool by_all = self.faults.below(2) == 0;
    self.faults.reject(by_all ? 0 : self.partition("t").leader, 1h);
    const auto rejected = [&] {
      return self.requests(api_key::sasl_authenticate) - self.cluster.state().login_count();
    };
    const steady_time begin = self.client.now().steady;
    while (self.client.now().steady < begin + 3min) {
      const steady_time sent_at = self.client.now().steady;
      self.send("t", "late");
      REQUIRE(self.client.run_until([&] { return self.is_idle(); }, timeout + 1s));
      const error why = self.completed().back().failure;
      CAPTURE(why);
      REQUIRE(why == client_errc::timed_out);
      REQUIRE(names_rejection(why.message()));
      REQUIRE(self.client.now().steady - sent_at >= timeout);
    }
    // Seven quick attempts for each node and the bootstrap server, and then one in eight to twelve seconds.
    const auto slow_attempts = static_cast<std::size_t>((self.client.now().steady - begin) / 8s);
    REQUIRE(rejected() <= std::size_t{7} * (node_count + 1) + slow_attempts);
  }
}

void append(cluster_fixture& to, std::int32_t index, instant now) {
  const std::vector<fake_record> made{{-1, 1000, std::nullopt, "value", {}}};
  fake::partition_state& partition = to.partition("t", index);
  partition.log.append(fake::make_batch(made, now.wall, to.pool).span(), partition.leader_epoch, std::nullopt);
  partition.log.set_high_watermark(partition.log.end_offset());
  to.cluster.state().signal(partition.changed);
}

TEST_CASE("a consumer reads on and its commits succeed although brokers reject its logins for a while", "[seeded]") {
  for (const std::uint64_t seed : seeds(100)) {
    INFO(again(seed));
    consumer_fixture self({.group_id = "g"}, guarded_nodes());
    login_faults faults(seed, self, self.client.network());
    self.client.log_in_with(login_faults::account());
    append(self, 0, self.client.now());
    self.assign("t", position::oldest());
    REQUIRE(self.run_until_received(1));
    client::operation_id count = 0;
    faults.run_episode([&] {
      append(self, 0, self.client.now());
      const auto offset = static_cast<std::int64_t>(++count);
      self.client.post(
          client::event::commit_requested{count, {{{"t", 0}, {offset, -1, {}}}}, self.client.now().steady + 1min});
    });
    const auto& commits = self.client.results().commits;
    REQUIRE(self.client.run_until([&] { return self.values_received().size() > count && commits.size() == count; },
                                  recovery));
    CAPTURE(self.failures);
    REQUIRE(self.failures.empty());
    for (const auto& one : commits) REQUIRE(one.failure == error());
    for (const client::outage& one : self.client.results().outages) REQUIRE((!one.why || one.why.retriable()));
  }
}

TEST_CASE("a group member keeps its partitions and processes each record once although its logins are rejected",
          "[seeded]") {
  for (const std::uint64_t seed : seeds(100)) {
    INFO(again(seed));
    cluster_fixture brokers(guarded_nodes());
    simulated_network network(brokers.cluster);
    login_faults faults(seed, brokers, network);
    consumer_config config{.group_id = "g"};
    config.group_protocol = faults.below(2) == 0 ? group_protocol::classic : group_protocol::consumer;
    simulated_member member(network, config, seed, "member");
    member.process().log_in_with(login_faults::account());
    member.subscribe({"t"});
    std::multiset<std::pair<topic_partition, std::int64_t>> processed;
    std::size_t written = 0;
    const auto poll = [&] {
      member.service();
      member.poll();
      for (const auto& one : member.take_processed()) processed.insert(one);
    };
    const auto write = [&] {
      append(brokers, faults.any_partition(), network.now());
      ++written;
      poll();
    };
    const auto catches_up = [&] {
      for (const steady_time end = network.now().steady + recovery; network.now().steady < end;
           network.run_for(100ms)) {
        poll();
        if (processed.size() >= written) return true;
      }
      return false;
    };
    write();
    REQUIRE(catches_up());
    faults.run_episode(write);
    REQUIRE(catches_up());
    REQUIRE(std::set(processed.begin(), processed.end()).size() == written);
    REQUIRE(member.failure() == error());
    CAPTURE(member.losses());
    REQUIRE(member.losses().empty());
  }
}

}  // namespace
}  // namespace kafka::test
