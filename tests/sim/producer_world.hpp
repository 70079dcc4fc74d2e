// SPDX-License-Identifier: Apache-2.0
// A producer, a cluster and everything that can go wrong between them, all decided by one seed.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/backoff.hpp"
#include "client/produce/batch_division.hpp"
#include "fake/control.hpp"
#include "sim/silences.hpp"
#include "sim/two_clusters.hpp"

namespace kafka::test {

/// What became of a record, as the user was told.
struct fate {
  std::int32_t partition = 0;
  std::int64_t offset = -1;
  error failure;
  int reported = 0;
  /// The cluster that was active at that time.
  std::size_t cluster = 0;
};

/// What a seed draws once: how the client is set, and how often what goes wrong.
struct producer_plan {
  explicit producer_plan(std::uint64_t seed) : random(seed), events(~seed) {
    config.linger = std::chrono::milliseconds(random.below(20));
    config.batch_bytes_max = 200 + random.size_below(1500);
    config.in_flight_max = 1 + static_cast<std::int32_t>(random.below(5));
    config.delivery_timeout = std::chrono::milliseconds(3000 + random.below(60'000));
    config.connection.request_timeout = std::chrono::milliseconds(500 + random.below(4000));
    config.compression = random.below(3) == 0 ? compression::gzip : compression::none;
    config.on_delivery = [](const delivery_batch&) {};
    answers = random.below(2) == 0 ? 0 : random.below(40);
    losses = random.below(2) == 0 ? 0 : random.below(40);
    delays = random.below(3) == 0 ? random.below(30) : 0;
    crashes = random.below(2) == 0 ? 0 : random.below(8);
    moves = random.below(2) == 0 ? 0 : random.below(8);
    purges = random.below(6) == 0 ? random.below(4) : 0;
    late = random.below(2) == 0 ? 0 : random.below(30);
  }

  random_source random;
  /// For failovers and elections.
  random_source events;
  producer_config config;
  client::produce_rules rules;
  /// In percent: of requests, for the first four; of steps, for the others. `late`: applied when the client has given
  /// the request up and sent it again elsewhere.
  std::uint64_t late = 0;
  std::uint64_t answers = 0;
  std::uint64_t losses = 0;
  std::uint64_t delays = 0;
  std::uint64_t crashes = 0;
  std::uint64_t moves = 0;
  std::uint64_t purges = 0;
};

class producer_world : public two_clusters, public producer_fixture {
 public:
  static constexpr std::int32_t partitions = 3;
  static constexpr std::int32_t node_count = 3;

  explicit producer_world(std::uint64_t seed) : producer_world(producer_plan(seed)) {}
  explicit producer_world(producer_plan drawn)
      : two_clusters(drawn.events, node_count, {"2.1", "3.9", "4.3", "4.4"}),
        producer_fixture(drawn.config, node_count, "4.3", drawn.rules),
        plan(std::move(drawn)),
        elections_(event_below(2) == 0 ? 0 : event_below(12)) {
    create_topic("t", partitions, node_count);
    stand_by(*this, client.network(), {"t"});
    for (std::size_t index = 0; index < clusters; ++index)
      side(index).cluster.control(api_key::produce, [this](fake::call&) { return misfortune(); });
  }

  void run(int steps) {
    for (int step = 0; step < steps; ++step) {
      send_some();
      silent.strike_sometimes(client);
      if (chance(plan.crashes)) crash_or_start();
      if (chance(plan.moves)) move_a_leader();
      if (chance(plan.purges)) discard(static_cast<purge>(1 + below(3)));
      client.run_for(std::chrono::milliseconds(below(150)));
      if (client.now().steady < leaderless_until_) client.run_for(config.delivery_timeout / 5);
      collect();
      if (has_failovers() && event_below(40) == 0) fail_over();
      let_others_write("t", client.now());
    }
  }
  /// All is well from here on: whatever is under way must come to an end.
  bool heal() {
    healed = true;
    silent.end(client);
    for (std::int32_t node = 1; node <= node_count; ++node) active_side().cluster.start_node(node);
    client.nudge();
    const bool over = client.run_until(
        [&] {
          collect();
          return reported == fates.size();
        },
        config.delivery_timeout + std::chrono::seconds(30));
    client.run_for(std::chrono::seconds(10));  // what the user was told about may still be answered
    return over;
  }

  void collect() {
    for (const client::completed_batch& batch : client.take(&client::actions::batches)) {
      std::int64_t index = 0;
      for (const record_view& record : client::records_of(*batch.batch)) {
        fate& known = fates.at(record.value().str());
        const auto& notes = batch.batch->notes;
        if (plan.rules.has_notes &&
            notes.at(static_cast<std::size_t>(index))[0] != std::hash<std::string>()(record.value().str()))
          FAIL(record.value().str() << " has the note of another record");
        ++known.reported;
        ++reported;
        known.failure = batch.failure;
        known.cluster = active;
        if (!batch.failure && batch.base_offset >= 0) known.offset = batch.base_offset + index;
        ++index;
      }
    }
  }

  producer_plan plan;
  silences silent;
  std::map<std::string, fate> fates;
  std::vector<std::vector<std::string>> sent = std::vector<std::vector<std::string>>(partitions);
  std::size_t reported = 0;
  bool healed = false;

 private:
  std::uint64_t below(std::uint64_t bound) { return plan.random.below(bound); }
  bool chance(std::uint64_t percent) { return below(100) < percent; }

  void send_some() {
    const auto where = static_cast<std::int32_t>(below(partitions));
    for (std::uint64_t count = below(12); count > 0; --count) {
      auto& mine = sent[static_cast<std::size_t>(where)];
      std::string value = std::to_string(where) + ":" + std::to_string(mine.size()) +
                          std::string(static_cast<std::size_t>(below(60)), '.');
      if (send("t", value, where, below(20) == 0) != client::accumulator::append_status::appended) return;
      fates[value].partition = where;
      mine.push_back(std::move(value));
    }
  }

  fake::verdict late_by(std::uint64_t milliseconds) {
    const std::chrono::milliseconds time(milliseconds);
    if (below(2) == 0) return fake_verdict{fake_verdict::kind::drop_then_apply, {}, time};
    return fake_verdict{fake_verdict::kind::delay, {}, config.connection.request_timeout + time / 4};
  }

  /// The leader appends the batches and loses its role before they are replicated. Its error has no base offset. Some
  /// elections outlast the delivery timeout.
  fake::verdict lose_leadership() {
    static constexpr broker_errc codes[] = {broker_errc::not_leader_or_follower, broker_errc::not_leader_or_follower,
                                            broker_errc::unknown_topic_or_partition, broker_errc::leader_not_available};
    if (event_below(8) == 0) leaderless_until_ = client.now().steady + config.delivery_timeout * event_below(7) / 4;
    return fake_verdict{fake_verdict::kind::apply_then_fail, codes[event_below(std::size(codes))], {}};
  }

  fake::verdict misfortune() {
    using kind = fake_verdict::kind;
    if (healed) return {};
    if (client.now().steady < leaderless_until_)
      return fake_verdict{kind::fail, broker_errc::not_leader_or_follower, {}};
    if (event_below(100) < elections_) return lose_leadership();
    if (chance(plan.answers)) {
      static constexpr broker_errc refusals[] = {broker_errc::not_leader_or_follower,
                                                 broker_errc::leader_not_available,
                                                 broker_errc::not_enough_replicas,
                                                 broker_errc::unknown_topic_or_partition,
                                                 broker_errc::corrupt_message,
                                                 broker_errc::request_timed_out,
                                                 broker_errc::message_too_large,
                                                 broker_errc::kafka_storage_error,
                                                 broker_errc::topic_authorization_failed,
                                                 broker_errc::unknown_server_error};
      if (below(3) == 0) {
        const bool timed_out = below(2) == 0;
        return fake_verdict{kind::apply_then_fail,
                            timed_out ? broker_errc::request_timed_out : broker_errc::not_enough_replicas_after_append,
                            {}};
      }
      return fake_verdict{kind::fail, refusals[below(std::size(refusals))], {}};
    }
    if (chance(plan.losses)) {
      static constexpr kind losses[] = {kind::drop_connection, kind::swallow, kind::apply_then_drop,
                                        kind::apply_then_swallow};
      return fake_verdict{losses[below(std::size(losses))], {}, {}};
    }
    if (chance(plan.delays)) {
      const std::chrono::milliseconds duration(below(3000));
      return fake_verdict{below(2) == 0 ? kind::delay : kind::apply_then_delay, {}, duration};
    }
    if (chance(plan.late)) return late_by(below(8000));
    return {};
  }

  void crash_or_start() {
    fake::cluster& on = active_side().cluster;
    const auto node = static_cast<std::int32_t>(1 + below(node_count));
    if (on.state().is_running(node)) {
      std::int32_t running = 0;
      for (std::int32_t id = 1; id <= node_count; ++id) running += on.state().is_running(id) ? 1 : 0;
      if (running > 1) on.stop_node(node);
    } else {
      on.start_node(node);
    }
    client.nudge();
  }

  void move_a_leader() {
    fake::cluster_state& state = active_side().cluster.state();
    fake::partition_state& moved = active_side().partition("t", static_cast<std::int32_t>(below(partitions)));
    const auto to = static_cast<std::int32_t>(1 + below(node_count));
    if (!state.is_running(to)) return;
    state.move_leader(moved, to, std::chrono::milliseconds(below(3000)), client.now());
    client.nudge();
  }

  /// In percent of requests.
  std::uint64_t elections_;
  steady_time leaderless_until_{};
};

}  // namespace kafka::test
