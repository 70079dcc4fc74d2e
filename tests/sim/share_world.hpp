// SPDX-License-Identifier: Apache-2.0
// Members of the share group `g` on the topic `t`, in virtual time.
#pragma once

#include <deque>
#include <numeric>

#include "client/share/acquired_queue.hpp"
#include "client/share/share_attempt.hpp"
#include "client/share/share_machine.hpp"
#include "fake/kept_configs.hpp"
#include "protocol/records/record_batch_writer.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::test {

using namespace std::chrono_literals;

class share_world : public cluster_fixture {
 public:
  explicit share_world(std::int32_t node_count = 1, std::int32_t partitions = 1)
      : share_world(nodes(node_count, "4.4"), partitions) {}
  share_world(const fake_cluster_options& options, std::int32_t partitions) : cluster_fixture(options) {
    if (partitions > 0) create_topic("t", partitions, static_cast<std::int16_t>(options.nodes));
    set("share.auto.offset.reset", "earliest");
  }

  void set(const std::string& key, const std::string& value) {
    cluster.state().kept_configs(static_cast<std::int8_t>(fake::kept_resource::group), "g")[key] = value;
  }
  /// One batch, in which each value is its offset. `key`: of all; empty: each has its own.
  void fill(int count, std::int32_t index = 0, const protocol::producer_stamp& by = {}, const std::string& key = {}) {
    protocol::record_batch_writer writer(pool, {.bytes_max = 1U << 20U, .base_timestamp = {}});
    fake::partition_state& into = partition("t", index);
    for (int number = 0; number < count; ++number) {
      const std::string value = std::to_string(into.log.end_offset() + number);
      if (!writer.append(network.now().wall.time_since_epoch().count(), key.empty() ? value : key, value, {}))
        FAIL("the batch is full");
    }
    protocol::sealed_batch batch;
    REQUIRE_FALSE(writer.seal({}, batch));
    batch.stamp(by);
    cluster.state().append(topic(), into, batch.bytes(), network.now());
  }
  void answer(api_key key, fake::verdict with, std::size_t times = SIZE_MAX) {
    cluster.control(key, [with = std::move(with)](fake::call&) { return with; }, times);
  }
  void fail(api_key key, broker_errc code, std::size_t times = SIZE_MAX) {
    answer(key, fake_verdict{fake_verdict::kind::fail, code}, times);
  }
  fake::topic_state& topic() { return *cluster.state().find_topic("t"); }
  fake_share_state state(std::int32_t index = 0) { return cluster.state().shares().state_of("g", {topic().id, index}); }
  [[nodiscard]] steady_time now() const { return network.now().steady; }

  simulated_network network{cluster};
  std::uint64_t next_seed = 1;
};

/// Stands for the engine. Its end is that of a killed process.
class share_user {
 public:
  explicit share_user(share_world& world, consumer_config config = {})
      : world_(world),
        demand{static_cast<std::int32_t>(config.poll_records_max), config.exact_records},
        machine(
            in_group(std::move(config)), [woken = is_woken_] { *woken = true; }, world.next_seed++),
        client(world.network, core) {
    core.attach(machine);
    machine.subscribe({"t"});
    tick();
  }

  /// Does what the engine does after steps. Takes a step only if the machine has asked for one.
  void take() {
    if (std::exchange(*is_woken_, false)) client.post(client::event::tick{});
    client::share_results results = machine.take_results();
    for (auto& one : results.records) queue_.add(std::move(one));
    if (!results.records.empty()) machine.want({});
    for (const auto& one : results.log) log += one.line + '\n';
    decided.insert(decided.end(), results.decided.begin(), results.decided.end());
    problems.insert(problems.end(), results.problems.begin(), results.problems.end());
    if (results.rejection) refusal = results.rejection;
    if (!results.flushes.empty()) flushed_ = results.flushes.back().second;
    if (results.skipped) given_up = results.skipped;
    if (results.closed) end = results.closed;
  }
  void tick() {
    *is_woken_ = true;
    take();
  }
  bool until(const std::function<bool()>& done, std::chrono::milliseconds limit = 60s) {
    return world_.network.run_until([&] { return take(), done(); }, limit);
  }
  void wait(std::chrono::milliseconds time) {
    until([] { return false; }, time);
  }

  /// If nothing is there, the demand stays until `end_of_demand`.
  acquired_records poll_now(steady_time end_of_demand = never) {
    demand.until = end_of_demand;
    machine.resume();
    for (take();; tick()) {
      acquired_records out = queue_.take(static_cast<std::size_t>(demand.records));
      if (!out.empty()) machine.want({});
      if (!out.empty() || demand.until <= world_.now() || !machine.want(demand)) return out;
    }
  }
  acquired_records poll(std::chrono::milliseconds limit = 10s) {
    acquired_records out;
    until([&, deadline = world_.now() + limit] { return !(out = poll_now(deadline)).empty(); }, limit);
    return out;
  }
  void put_back(acquired_records taken) { queue_.put_back(std::move(taken), client::taken_by::poll); }
  void subscribe(const std::set<std::string>& topics) {
    queue_.keep_only(topics);
    machine.subscribe(topics);
    tick();
  }
  /// Accepts records until none comes for this long, and returns their offsets.
  std::vector<std::int64_t> drain(std::chrono::milliseconds quiet = 10s) {
    std::vector<std::int64_t> out;
    for (acquired_records found; !(found = poll(quiet)).empty(); found.accept_all()) {
      for (const acquired_record& one : found) out.push_back(one.offset());
    }
    return out;
  }
  /// The failed decisions since the last call.
  std::vector<decided_range> flush() {
    flushed_.reset();
    machine.flush(1, never);
    tick();
    REQUIRE(until([&] { return flushed_.has_value(); }, 90s));
    std::erase_if(decided, [](const decided_range& one) { return !one.failure; });
    return std::exchange(decided, {});
  }
  error close(std::chrono::milliseconds limit = 30s) {
    machine.close(world_.now() + limit);
    tick();
    REQUIRE(until([&] { return end.has_value(); }, limit));
    client.post(client::event::closed{client_errc::closed});
    take();
    return *end;
  }

 private:
  static consumer_config in_group(consumer_config config) {
    config.group_id = "g";
    return config;
  }
  [[nodiscard]] client::core_config settings() const {
    client::core_config out = cluster_fixture::core_settings(false);
    out.bootstrap.clear();
    for (const auto& one : world_.cluster.state().nodes()) out.bootstrap.push_back({-one.id, one.host, one.port, {}});
    return out;
  }

  share_world& world_;
  std::shared_ptr<bool> is_woken_ = std::make_shared<bool>(false);
  client::acquired_queue queue_;
  std::optional<error> flushed_;

 public:
  client::share_demand demand;
  client::share_machine machine;
  client::core core{settings()};
  simulated_client client;
  std::vector<decided_range> decided;
  std::vector<error> problems;
  error refusal;
  error given_up;
  std::optional<error> end;
  std::string log;
};

/// Acquires and releases all records so many times.
inline void use_up_deliveries(share_world& world, int count) {
  share_user earlier(world);
  for (int round = 0; round < count; ++round) REQUIRE_FALSE(earlier.poll().empty());
  REQUIRE_FALSE(earlier.close());
}

inline std::vector<std::int64_t> offsets_from(std::int64_t first, std::size_t count) {
  std::vector<std::int64_t> out(count);
  std::iota(out.begin(), out.end(), first);
  return out;
}

/// The result of the next write of letter_rules(), which takes it.
inline std::optional<error>& next_letter_result() {
  static std::optional<error> result;
  return result;
}

/// A failure policy with dead letters, for start_letter().
inline client::share_rules letter_rules(int attempts) {
  const auto write = [](const message&, const client::letter_callback& done) {
    done(std::exchange(next_letter_result(), std::nullopt).value_or(error()));
  };
  const auto writer = std::make_shared<client::letter_writer>(client::letter_writer{write});
  return {{.attempts = attempts, .dead_letters = {"dlq", {}, writer}}, "g", [] { return steady_time(); }};
}

/// Ends the attempt's handler, and returns whether the record needs a letter.
inline bool ends_with_letter(client::share_attempt& attempt, const std::exception_ptr& thrown,
                             bool is_interrupted = false) {
  attempt.on_handler_ended(thrown, is_interrupted);
  return attempt.needs_letter();
}

/// Writes the letter with this result, which the test then passes to on_letter_ended(). Returns false if the write has
/// failed at once instead, because writes are suspended.
inline bool start_letter(client::share_attempt& attempt, steady_time now, const error& result) {
  next_letter_result() = result;
  attempt.write_letter(now, [&](const error& failure) {
    if (next_letter_result()) attempt.on_letter_ended(failure, now);
  });
  return !next_letter_result();
}

inline acquired_record first_of(const acquired_records& all) {
  REQUIRE(!all.empty());
  return *all.begin();
}

}  // namespace kafka::test
