// SPDX-License-Identifier: Apache-2.0
// What must hold for transactions of both versions whatever goes wrong (reliability scenario 12): what is committed is
// seen, all of it, once and in order; what is aborted never is; offsets go the same way. Requests may be applied when
// they were given up and sent again long since. After a failover, a transaction is whole in one of the clusters.

#include <cmath>
#include <optional>

#include "fake/control.hpp"
#include "protocol/messages/sasl.hpp"
#include "sim/seeded_rules.hpp"
#include "sim/silences.hpp"
#include "sim/two_clusters.hpp"

namespace kafka::test {
namespace {

namespace call = client::transaction_call;

producer_config settings(random_source& random) {
  producer_config out;
  out.transactional_id = "mover";
  out.transaction_timeout = std::chrono::minutes(15);
  out.linger = std::chrono::milliseconds(random.below(10));
  out.batch_bytes_max = 200 + random.size_below(600);
  out.in_flight_max = 1 + static_cast<std::int32_t>(random.below(5));
  out.delivery_timeout = std::chrono::milliseconds(2000 + random.below(60'000));
  out.connection.request_timeout = std::chrono::milliseconds(300 + random.below(3000));
  return out;
}

constexpr const char* broker_versions[] = {"3.9", "4.3", "4.4"};

/// The records and the offset of a transaction.
struct transaction_content {
  std::vector<std::pair<std::int32_t, std::string>> values;
  std::optional<std::int64_t> offset;
  /// The outcome of its commit is unknown.
  bool is_in_doubt = false;
};

class transaction_world : public two_clusters, public producer_fixture {
 public:
  static constexpr std::int32_t partitions = 3;
  static constexpr std::int32_t node_count = 3;

  transaction_world(std::uint64_t seed, const client::produce_rules& rules)
      : transaction_world(random_source(seed), random_source(seed ^ 0x5EC0DU), rules) {}
  transaction_world(random_source drawn, random_source events, const client::produce_rules& rules)
      : transaction_world(drawn, events, broker_versions[drawn.below(std::size(broker_versions))], rules) {}
  /// Separate, so that every compiler draws the version before the settings.
  transaction_world(random_source& drawn, random_source events, const char* version, const client::produce_rules& rules)
      : two_clusters(events, node_count, {std::begin(broker_versions), std::end(broker_versions)}),
        producer_fixture(settings(drawn), node_count, version, rules),
        random(drawn) {
    create_topic("t", partitions, node_count);
    create_topic("in", 1, node_count);
    stand_by(*this, client.network(), {"t", "in"});
    refusals = below(2) == 0 ? 0 : below(30);
    losses = below(2) == 0 ? 0 : below(30);
    disturbances = below(2) == 0 ? 0 : below(30);
    late = below(2) == 0 ? 0 : below(30);
    cluster.state().transactions().set_marker_delay(std::chrono::milliseconds(below(3) == 0 ? below(500) : 0));
    for (const api_key key :
         {api_key::produce, api_key::init_producer_id, api_key::find_coordinator, api_key::add_partitions_to_txn,
          api_key::add_offsets_to_txn, api_key::txn_offset_commit, api_key::end_txn}) {
      for (std::size_t index = 0; index < clusters; ++index)
        side(index).cluster.control(key, [this, key](fake::call&) { return misfortune(key); });
    }
    elections = event_below(2) == 0 ? 0 : event_below(20);
    // An earlier run of the application has left the same producer id and epoch in the second cluster.
    if (event_below(2) == 0)
      (void)side(1).cluster.state().transactions().init_producer("mover", config.transaction_timeout, {}, client.now());
  }

  /// Asks until there is an outcome. False: a fatal error, which nothing here should lead to.
  bool insist(const call::any& what, error& outcome) {
    for (int attempt = 0; attempt < 200; ++attempt) {
      outcome = transact(what, std::chrono::seconds(3));
      if (!outcome || outcome.severity() == error_class::abortable) return true;
      if (outcome.severity() == error_class::fatal) return false;
      if (attempt == 50) heal();
    }
    return false;
  }

  void run(int rounds) {
    error outcome;
    const bool is_over = insist(call::init{}, outcome);
    INFO(outcome.message());
    REQUIRE(is_over);
    REQUIRE_FALSE(outcome);
    for (int round = 0; round < rounds; ++round) {
      if (round == rounds - 3) heal();
      INFO("round " << round);
      const bool may_be_fenced = may_fence_itself();  // by the cluster that may now stop
      may_fail_over(4);
      outcome = transact(call::begin{});
      if (outcome && (may_be_fenced || may_fence_itself())) {
        REQUIRE((outcome == broker_errc::producer_fenced || outcome == broker_errc::invalid_producer_epoch));
        fenced = true;
        return;
      }
      REQUIRE_FALSE(outcome);
      one_transaction(round);
      if (!commits.empty() && commits.back().is_in_doubt) return;
    }
  }
  /// With transactions of the first version a late request may begin one that nobody knows of, between the end of the
  /// last one and the next epoch. Ending it fences the producer: no client can prevent that, but nothing is torn.
  [[nodiscard]] bool may_fence_itself() {
    return late > 0 && active_side().cluster.state().announced(1, api_key::end_txn)->max < 5;
  }

  void one_transaction(int round) {
    error outcome;
    std::vector<std::pair<std::int32_t, std::string>> values;
    for (std::uint64_t count = below(15); count > 0; --count) {
      const auto where = static_cast<std::int32_t>(below(partitions));
      values.emplace_back(where, std::to_string(round) + "." + std::to_string(count) +
                                     std::string(static_cast<std::size_t>(below(80)), '.'));
      send("t", values.back().second, where);
      if (below(100) < disturbances) disturb();
      may_fail_over(1);
      let_others_write("t", client.now());
      if (below(3) == 0) client.run_for(std::chrono::milliseconds(below(100)));
    }
    silent.strike_sometimes(client);
    bool failed = false;
    const bool with_offsets = below(3) == 0;
    if (with_offsets) {
      call::send_offsets offsets;
      offsets.group.group_id = "readers";
      group_offset& position = offsets.offsets.emplace_back();
      position.partition.topic = "in";
      for (position.offset = round + (below(3) == 0 ? 0 : 1); position.offset <= round + 1 && !failed;
           ++position.offset) {
        REQUIRE(insist(offsets, outcome));
        failed = static_cast<bool>(outcome);
      }
    }
    if (!failed && below(3) != 0) {
      const bool is_over = insist(call::end{true, 0}, outcome);
      // Only the cluster that is gone could tell.
      const bool is_in_doubt = !is_over && failovers > 0 && outcome.outcome() == write_outcome::unknown;
      INFO(outcome.message());
      REQUIRE((is_over || is_in_doubt));
      if (!outcome || is_in_doubt) {
        commits.push_back({values, with_offsets ? std::optional<std::int64_t>(round + 1) : std::nullopt, is_in_doubt});
        return;
      }
    }
    const bool is_over = insist(call::end{false, 0}, outcome);
    INFO(outcome.message());
    REQUIRE(is_over);
    REQUIRE_FALSE(outcome);
    ++aborted;
  }

  /// Lets the last markers arrive, and the transactions time out that a failover has left open.
  void settle() {
    client.run_for(std::chrono::seconds(30));
    if (failovers == 0) return;
    client.set_stopped(true);
    set_running(side(1 - active), true);
    client.run_for(config.transaction_timeout);
  }

  /// Each cluster must show exactly the transactions of which it shows anything, and each committed one must be in one.
  void check() {
    std::vector<int> copies(commits.size());
    for (std::size_t index = 0; index < clusters; ++index) {
      INFO("cluster " << index);
      check_side(side(index), copies);
    }
    for (std::size_t index = 0; index < commits.size(); ++index) {
      if (commits[index].values.empty()) continue;
      INFO("the transaction with " << commits[index].values.front().second);
      REQUIRE((copies[index] == 1 || (copies[index] == 0 && commits[index].is_in_doubt)));
    }
    const auto last = std::find_if(commits.rbegin(), commits.rend(), [](const auto& one) { return one.offset; });
    if (last != commits.rend() && !last->is_in_doubt)
      REQUIRE(std::max(offset_in(side(0)), offset_in(side(1))) == *last->offset);
  }

  void heal() {
    healed = true;
    silent.end(client);
    for (std::int32_t node = 1; node <= node_count; ++node) active_side().cluster.start_node(node);
    client.nudge();
  }

  random_source random;
  std::vector<transaction_content> commits;
  silences silent;
  int aborted = 0;
  bool fenced = false;

 private:
  std::uint64_t below(std::uint64_t bound) { return random.below(bound); }

  static std::int64_t offset_in(cluster_fixture& on) {
    const auto* stored = on.cluster.state().offsets().find("readers", {"in", 0});
    return stored ? stored->offset : -1;
  }

  void check_side(cluster_fixture& on, std::vector<int>& copies) {
    std::map<std::int32_t, std::vector<std::string>> visible;
    std::map<std::int32_t, std::vector<std::string>> expected;
    for (std::int32_t index = 0; index < partitions; ++index) {
      visible[index] = on.committed_values("t", index);
      std::erase_if(visible[index], [](const std::string& one) { return one[0] == other_producer::prefix; });
      expected[index] = {};
    }
    const auto is_visible = [&](const auto& one) { return std::ranges::count(visible[one.first], one.second) > 0; };
    std::int64_t offset = -1;
    for (std::size_t index = 0; index < commits.size(); ++index) {
      const transaction_content& one = commits[index];
      const bool is_here =
          one.values.empty() ? one.offset == offset_in(on) : std::ranges::any_of(one.values, is_visible);
      if (!is_here) continue;
      ++copies[index];
      for (const auto& [where, value] : one.values) expected[where].push_back(value);
      offset = one.offset.value_or(offset);
    }
    REQUIRE(visible == expected);
    REQUIRE(offset_in(on) == offset);
  }

  void may_fail_over(std::uint64_t percent) {
    if (has_failovers() && !healed && event_below(100) < percent) fail_over();
  }

  /// Errors that librdkafka's rules treat differently, and that must not end the producer.
  std::optional<fake_verdict> fault_for_librdkafka(api_key key) {
    using kind = fake_verdict::kind;
    if (key == api_key::find_coordinator || key == api_key::init_producer_id) {
      return fake_verdict{kind::fail, broker_errc::unknown_server_error, {}};
    }
    if (key != api_key::produce) return std::nullopt;
    if (below(4) == 0) return fake_verdict{kind::apply_then_fail, broker_errc::unknown_server_error, {}};
    static constexpr broker_errc codes[] = {broker_errc::unknown_server_error, broker_errc::broker_not_available,
                                            broker_errc::cluster_authorization_failed,
                                            broker_errc::transactional_id_authorization_failed};
    return fake_verdict{kind::fail, codes[below(std::size(codes))], {}};
  }

  fake::verdict misfortune(api_key key) {
    using kind = fake_verdict::kind;
    if (healed) return {};
    if (key == api_key::produce && event_below(100) < elections)
      return fake_verdict{kind::apply_then_fail, broker_errc::not_leader_or_follower, {}};
    may_fail_over(event_below(2));  // before this request is applied, but perhaps after an earlier attempt
    if (below(100) < refusals) {
      if (records.rules().librdkafka_retries && below(3) == 0) {
        if (const auto fault = fault_for_librdkafka(key)) return *fault;
      }
      static constexpr broker_errc of_coordinators[] = {broker_errc::not_coordinator,
                                                        broker_errc::coordinator_not_available,
                                                        broker_errc::coordinator_load_in_progress};
      static constexpr broker_errc of_leaders[] = {
          broker_errc::not_leader_or_follower,       broker_errc::request_timed_out,
          broker_errc::not_enough_replicas,          broker_errc::topic_authorization_failed,
          broker_errc::out_of_order_sequence_number, broker_errc::unknown_producer_id,
          broker_errc::invalid_producer_epoch};
      if (key == api_key::find_coordinator) return fake_verdict{kind::fail, broker_errc::coordinator_not_available, {}};
      if (key == api_key::produce) return fake_verdict{kind::fail, of_leaders[below(std::size(of_leaders))], {}};
      return fake_verdict{kind::fail, of_coordinators[below(std::size(of_coordinators))], {}};
    }
    if (below(100) < losses) {
      static constexpr kind ways[] = {kind::drop_connection, kind::swallow, kind::apply_then_drop,
                                      kind::apply_then_swallow, kind::apply_then_delay};
      return fake_verdict{ways[below(std::size(ways))], {}, std::chrono::milliseconds(below(4000))};
    }
    const bool can_be_late = key != api_key::init_producer_id && key != api_key::find_coordinator;
    if (can_be_late && below(100) < late) {
      const std::chrono::milliseconds time(below(8000));
      if (below(2) == 0) return fake_verdict{kind::drop_then_apply, {}, time};
      return fake_verdict{kind::delay, {}, config.connection.request_timeout + time / 4};
    }
    return {};
  }

  void disturb() {
    cluster_fixture& on = active_side();
    const auto node = static_cast<std::int32_t>(1 + below(node_count));
    switch (below(3)) {
      case 0:
        on.cluster.state().set_coordinator("mover", node);
        break;
      case 1:
        on.cluster.state().move_leader(on.partition("t", static_cast<std::int32_t>(below(partitions))), node,
                                       std::chrono::milliseconds(below(2000)), client.now());
        break;
      default:
        on.cluster.drop_connections(node);
    }
    client.nudge();
  }

  bool healed = false;
  std::uint64_t elections = 0;  // the leader appends a batch, and then loses its role
  std::uint64_t refusals = 0;
  std::uint64_t losses = 0;
  std::uint64_t disturbances = 0;
  std::uint64_t late = 0;  // applied when the client has given the request up and sent it again elsewhere
};

TEST_CASE("transactions are seen whole or not at all, whatever happens to their producer", "[seeded]") {
  const seeds tried(500,
                    /*once_failed=*/{1473, 4416, 6086, 40078622, 1231501648, 1231506039, 1798581649988, 1798940878404});
  int committed = 0;
  int aborted = 0;
  std::uint64_t fenced = 0;
  for (const auto& [seed, rules] : with_rules(tried)) {
    INFO(rules_name(rules) << ", " << again(seed));
    transaction_world world(seed, produce_rules_of(rules, seed));
    if (!tried.once_failed(seed)) world.silent.draw(seed);
    world.run(15);
    world.settle();
    world.check();
    (void)world.completed();
    REQUIRE(world.records.buffered_bytes() == 0);
    committed += static_cast<int>(world.commits.size());
    aborted += world.aborted;
    fenced += world.fenced ? 1 : 0;
  }
  if (tried.count < 20) return;  // a few seeds may do without
  REQUIRE(committed > aborted);
  REQUIRE(aborted > 0);
  // Of 4,000 seeds 2.4 in a hundred; five standard deviations for what chance adds to fewer.
  const double expected = 0.024 * static_cast<double>(tried.count);
  REQUIRE(static_cast<double>(fenced) <= expected + 5 * std::sqrt(expected));
}

TEST_CASE("init waits for the first metadata, and its timeout names why that is missing") {
  producer_config config;
  config.transactional_id = "mover";
  producer_fixture self(config);
  self.cluster.control(api_key::metadata,
                       [](fake::call&) { return fake_verdict{fake_verdict::kind::drop_connection, {}, {}}; });
  const error late = self.transact(call::init{}, std::chrono::seconds(3));
  CHECK(late == client_errc::timed_out);
  CHECK_THAT(late.message(), Catch::Matchers::Contains("connection_lost"));
  self.cluster.remove_all_controls();
  CHECK_FALSE(self.transact(call::init{}));
}

TEST_CASE("init can be called again after a broker wrongly expected a login") {
  producer_config config;
  config.transactional_id = "mover";
  producer_fixture self(config);
  self.cluster.control(
      api_key::find_coordinator, [](fake::call&) { return fake_verdict{fake_verdict::kind::drop_connection, {}, {}}; },
      4);
  self.cluster.control(
      api_key::metadata, [](fake::call&) { return fake_verdict{fake_verdict::kind::drop_connection, {}, {}}; }, 4);
  const auto expect_login = [](fake::call&) {
    return fake::verdict::edited<protocol::sasl_handshake_response>([](auto& response) {
      response.error_code = static_cast<std::int16_t>(broker_errc::unsupported_sasl_mechanism);
      response.mechanisms.push_back("PLAIN");
    });
  };
  self.cluster.control(api_key::sasl_handshake, expect_login, 1);
  REQUIRE(self.transact(call::init{}) == client_errc::authentication_failed);
  REQUIRE_FALSE(self.transact(call::init{}));
}

}  // namespace
}  // namespace kafka::test
