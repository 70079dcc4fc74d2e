// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/attempt_budget.hpp"

#include "client/cluster/broker_directory.hpp"
#include "support/catch.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

/// The id of a connection is its port.
struct attempting {
  static node at(connection_id port) { return {-1, "host", static_cast<std::int32_t>(port), {}}; }
  void queue(connection_id id) {
    budget.on_open(id, at(id), now);
    budget.on_event(id, net::event::accepted{}, now);
  }
  bool allows(connection_id port) { return budget.spend(at(port), now); }

  attempt_budget budget;
  steady_time now{1h};
};

TEST_CASE_METHOD(attempting, "a waiting handshake denies optional attempts to its address, and two deny all") {
  queue(1);
  budget.on_open(4, at(1), now);
  budget.on_event(1, net::event::progress{}, now);
  CHECK(allows(2));
  now += 10s;
  CHECK_FALSE(allows(1));
  queue(2);
  CHECK_FALSE(allows(3));
}

TEST_CASE_METHOD(attempting, "a handshake occupies its address for three times its length, and at most 30 seconds") {
  const std::chrono::milliseconds length(GENERATE(10, 4000, 25'000));
  queue(1);
  now += length;
  budget.on_event(1, GENERATE(false, true) ? net::connection_event(net::event::ready{}) : net::event::closed{}, now);
  now += std::min<std::chrono::milliseconds>(3 * length, 30s) - 1ms;
  queue(2);
  budget.on_event(1, net::event::closed{}, now);
  CHECK_FALSE(allows(1));
  now += 1ms;
  CHECK(allows(1));
}

TEST_CASE_METHOD(attempting, "hosts that accept nothing deny optional attempts only while they may still respond") {
  for (const connection_id id : {1U, 2U}) budget.on_open(id, at(id), now);
  CHECK_FALSE(allows(3));
  now += net::overlap_delay;
  CHECK(allows(3));
}

TEST_CASE_METHOD(attempting, "a connection may try a further address until handshakes are slow") {
  budget.on_open(3, at(3), now);
  now += 1s;
  queue(1);
  queue(2);
  CHECK_FALSE(budget.spend(7, now));
  CHECK(budget.spend(3, now));
  CHECK_FALSE(budget.spend(3, now + 2s));
}

TEST_CASE_METHOD(attempting, "optional attempts without a result are paced until anything arrives") {
  budget.on_open(1, at(1), now);
  CHECK(allows(2));
  now += 1min;
  CHECK(allows(2));
  CHECK_FALSE(budget.spend(1, now + 2999ms));
  now += 3s;
  CHECK(allows(2));
  CHECK_FALSE(allows(2));
  budget.on_event(1, net::event::closed{}, now);
  queue(3);
  budget.on_event(3, net::event::closed{}, now);
  CHECK_FALSE(allows(2));
  SECTION("a handshake") {
    budget.on_event(7, net::event::ready{}, now);
  }
  SECTION("a response") {
    budget.on_event(7, net::event::response{}, now);
  }
  SECTION("a refusal") {
    budget.on_open(7, at(7), now);
    budget.on_event(7, net::event::closed{}, now);
  }
  CHECK(allows(2));
}

TEST_CASE_METHOD(attempting, "slow handshakes and a full accept queue lengthen the wait for a first response") {
  CHECK(budget.extra_time({}, {}, now) == 0s);
  CHECK(budget.extra_time({.was_delayed = true}, {}, now) == 20s);
  queue(1);
  CHECK(budget.extra_time({}, {}, now + 5s) == 5s);
  now += 20s;
  budget.on_event(1, net::event::closed{}, now);
  CHECK(budget.extra_time({}, {}, now) == 20s);
  CHECK(budget.extra_time({}, {.connect_timeout_max = 10s}, now) == 0s);
  CHECK(budget.extra_time({}, {}, now + 30s) == 0s);
}

/// Attempts to reach two bootstrap servers overlap.
struct overlapping_servers {
  explicit overlapping_servers(const connection_config& config = {})
      : brokers(config, {attempting::at(1), attempting::at(2)}, 1) {}
  void begin() {
    for (int turn = 0; turn < 2; ++turn) (void)brokers.acquire_for_any(-1, lane::control, now += 2s, out);
    first = brokers.ready_link(-1, lane::control).id;
    second = brokers.ready_link(-2, lane::control).id;
  }

  broker_directory brokers;
  network_actions out;
  steady_time now{1h};
  connection_id first = 0;
  connection_id second = 0;
};

TEST_CASE_METHOD(overlapping_servers,
                 "the server that accepts first ends the other attempt, unless a request needs that") {
  begin();
  const bool is_needed = GENERATE(false, true);
  if (is_needed) (void)brokers.acquire(-1, lane::control, now, out);
  brokers.on_accepted(second, {}, now, out);
  CHECK(brokers.find(first).has_value() == is_needed);
  CHECK(out.log.empty() == is_needed);
}

TEST_CASE_METHOD(overlapping_servers,
                 "a server whose handshake has failed ends the other attempt only when it is ready") {
  begin();
  const bool had_accepted = GENERATE(false, true);
  brokers.closed(second, had_accepted ? client_errc::connection_lost : client_errc::connect_failed, now, out);
  begin();
  brokers.on_accepted(second, {}, now, out);
  brokers.on_handshake_progress(second, now, out);
  CHECK(brokers.find(first).has_value() == had_accepted);
  brokers.ready(second, {}, out);
  CHECK_FALSE(brokers.find(first));
}

TEST_CASE_METHOD(overlapping_servers, "the address of a silent leader ends no other attempt by accepting") {
  begin();
  node leader = brokers.address_of(-2);
  leader.id = 1;
  brokers.learn({leader}, out);
  brokers.set_silent({1});
  brokers.on_accepted(second, {}, now, out);
  CHECK(brokers.find(first));
}

TEST_CASE("a full accept queue lengthens a handshake, except before the first connection of a client that fails fast") {
  connection_config config;
  const bool fails_fast = GENERATE(false, true);
  if (fails_fast) config.bootstrap_connect_timeout = 1s;
  overlapping_servers self(config);
  self.begin();
  self.brokers.on_accepted(self.first, {.was_delayed = true}, self.now, self.out);
  CHECK(std::exchange(self.out, {}).postpone.empty() == fails_fast);
  self.brokers.ready(self.first, {}, self.out);
  (void)self.brokers.acquire(-1, lane::fetch, self.now, self.out);
  self.brokers.on_accepted(self.out.open.back().connection, {.was_delayed = true}, self.now, self.out);
  CHECK(self.out.postpone.size() == 1);
}

TEST_CASE("only a client that fails fast tries the further addresses of a name without a growing pause") {
  connection_config config;
  const bool fails_fast = GENERATE(false, true);
  const bool has_accepted = GENERATE(false, true);
  if (fails_fast) config.bootstrap_connect_timeout = 1s;
  overlapping_servers self(config);
  for (int address = 0; address < 8; ++address) {
    (void)self.brokers.acquire(-1, lane::control, self.now += 2s, self.out);
    const connection_id attempt = self.out.open.back().connection;
    if (has_accepted) self.brokers.on_accepted(attempt, {}, self.now, self.out);
    self.brokers.closed(attempt, client_errc::connection_lost, self.now, self.out, refusal::passing);
  }
  self.out = {};
  (void)self.brokers.acquire(-1, lane::control, self.now + 200ms, self.out);
  CHECK(self.out.open.empty() != (fails_fast && has_accepted));
}

TEST_CASE_METHOD(overlapping_servers, "a failed connect does not lengthen the next handshake") {
  const bool was_delayed = GENERATE(false, true);
  begin();
  brokers.closed(second, client_errc::connect_failed, now, out);
  begin();
  brokers.on_accepted(second, {was_delayed}, now, out);
  const auto [connection, extra] = out.postpone.empty() ? action::postpone_answers{} : out.postpone.back();
  CHECK(extra == (was_delayed ? 20s : 0s));
}

TEST_CASE_METHOD(overlapping_servers, "repeated connects to a dead host delay only servers that were tried before") {
  const bool was_tried = GENERATE(false, true);
  if (was_tried) {
    (void)brokers.acquire(-2, lane::control, now, out);
    brokers.closed(out.open.back().connection, client_errc::connect_failed, now, out);
  }
  (void)brokers.acquire_for_any(-1, lane::control, now, out);
  const connection_id hanging = std::exchange(out, {}).open.back().connection;
  for (int repeat = 0; repeat < 2; ++repeat) REQUIRE(brokers.attempts().spend(hanging, now += 5s));
  (void)brokers.acquire_for_any(-1, lane::control, now, out);
  CHECK(out.open.empty() == was_tried);
}

TEST_CASE_METHOD(overlapping_servers, "a server that is ready gets no overlapping attempt") {
  (void)brokers.acquire_for_any(-1, lane::control, now, out);
  brokers.ready(out.open.back().connection, {}, out);
  (void)brokers.acquire_for_any(-1, lane::control, now += 2s, out);
  CHECK(out.open.size() == 1);
}

TEST_CASE_METHOD(overlapping_servers, "a server that has failed overlaps again when its back-off ends") {
  begin();
  brokers.closed(second, client_errc::connect_failed, now += 1s, out);
  (void)brokers.acquire_for_any(-1, lane::control, now, out);
  REQUIRE(brokers.next_retry(lane::control) < now + 1s);
  (void)brokers.acquire_for_any(-1, lane::control, brokers.next_retry(lane::control), out);
  CHECK(out.open.size() == 3);
}

TEST_CASE_METHOD(overlapping_servers, "a server that a request needs does not end an attempt that is not yet late") {
  (void)brokers.acquire_for_any(-1, lane::control, now, out);
  (void)brokers.acquire(-2, lane::control, now, out);
  brokers.on_accepted(out.open.back().connection, {}, now, out);
  CHECK(out.close.empty());
}

TEST_CASE_METHOD(overlapping_servers, "a server that a quota pauses is no candidate for an overlapping attempt") {
  (void)brokers.acquire(-2, lane::control, now, out);
  brokers.ready(out.open.back().connection, {}, out);
  brokers.throttled({-2, lane::control}, now, now + 1min, out);
  for (int turn = 0; turn < 5; ++turn) (void)brokers.acquire_for_any(-1, lane::control, now += 2s, out);
  CHECK(brokers.attempts().spend(attempting::at(3), now));
}

}  // namespace
}  // namespace kafka::client
