// SPDX-License-Identifier: Apache-2.0
#include "client/runtime/broker_monitor.hpp"

#include <utility>
#include <vector>

#include "client/cluster/outages/silence_rule.hpp"
#include "support/catch.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;

/// A ready connection to broker 1, and a driver that collects what the checks want.
struct monitored_broker {
  explicit monitored_broker(bool is_read = true) {
    monitor.start(rule);
    brokers.update({{.id = 1, .host = "one", .port = 9092}}, step);
    (void)brokers.acquire(1, lane::fetch, now, step);
    connection = step.open.at(0).connection;
    end_step();
    if (is_read) (void)state();
    tell(connection, net::event::ready{});
  }

  broker_state state() const { return monitor.states(now).at(1); }
  void send(request_id id, std::chrono::milliseconds wait = {}, api_key key = api_key::fetch) {
    step.send.push_back({connection, {.id = id, .key = key, .deadline = now + wait + config.request_timeout}});
    rule.on_sent(connection, {1, lane::fetch}, {}, step.send.back().request, now);
    end_step();
  }
  void end_step() {
    rule.flush(now);
    monitor.on_step(std::exchange(step, {}), now);
  }
  void tell(connection_id id, const net::connection_event& what) {
    monitor.on_event(id, what, now);
    if (broker_monitor::is_check(id)) return;
    brokers.attempts().on_event(id, what, now);
    rule.on_event(id, what, now);
    if (const auto* response = std::get_if<net::event::response>(&what)) rule.forget(id, response->id);
  }
  void lose(request_id id, const error& why) {
    tell(connection, net::event::request_failed{id, why});
    tell(connection, net::event::closed{why});
  }
  void pass(std::chrono::milliseconds time) {
    for (const steady_time end = now + time; now < end;) {
      now += 100ms;
      if (!monitor.is_due(now)) continue;
      const network_actions wanted = monitor.check(now);
      REQUIRE(monitor.deadline() > now);
      for (const auto& one : wanted.close) {
        ++closed;
        tell(one.connection, net::event::closed{});
      }
      for (const auto& one : wanted.open) {
        opened.push_back(one.connection);
        if (responds) tell(one.connection, net::event::ready{});
      }
      for (const auto& one : wanted.send) {
        if (responds) tell(one.connection, net::event::response{one.request.id, {}});
      }
    }
  }

  const connection_config config;
  broker_directory brokers{config, {}, 1};
  network_actions step;
  silence_rule rule{brokers, 1, step};
  broker_monitor monitor;
  steady_time now{1h};
  connection_id connection = 0;
  bool responds = true;
  std::vector<connection_id> opened;
  int closed = 0;
};

TEST_CASE_METHOD(monitored_broker, "a broker is fine and gets no check while no response is overdue") {
  SECTION("it is idle") {}
  SECTION("a fetch may wait, and so may the request after it") {
    send(1, 2min);
    send(2);
  }
  SECTION("a member waits for the others") {
    send(1, {}, api_key::join_group);
  }
  SECTION("the request was taken back") {
    send(1);
    rule.forget(connection, 1);
  }
  SECTION("it has closed an idle connection") {
    tell(connection, net::event::closed{client_errc::connection_lost});
  }
  SECTION("a call had a very short timeout") {
    send(1);
    lose(1, client_errc::request_timed_out);
  }
  pass(2min);
  CHECK(state() == broker_state::fine);
  CHECK(opened.empty());
}

TEST_CASE_METHOD(monitored_broker,
                 "a late broker that responds to checks is slow until five seconds after its response") {
  send(1, 500ms);
  pass(1400ms);
  CHECK(state() == broker_state::fine);
  for (int second = 0; second < 20; ++second) {
    pass(1s);
    CHECK(state() == broker_state::slow);
  }
  tell(connection, net::event::response{1, {}});
  pass(4900ms);
  CHECK(state() == broker_state::slow);
  pass(100ms);
  CHECK(state() == broker_state::fine);
  CHECK(opened.size() == 1);
  CHECK(closed == 1);
}

TEST_CASE_METHOD(monitored_broker, "a broker that hangs becomes unreachable without being called slow") {
  responds = false;
  send(1);
  for (int turn = 0; turn < 44; ++turn) {
    pass(100ms);
    CHECK(state() == broker_state::fine);
  }
  pass(100ms);
  CHECK(state() == broker_state::unreachable);
  pass(20s);
  lose(1, client_errc::request_timed_out);
  pass(20s);
  CHECK(state() == broker_state::unreachable);
  CHECK(opened.size() == 1);
}

TEST_CASE_METHOD(monitored_broker, "a broker that responds again after it hung is fine at once") {
  responds = false;
  send(1);
  send(2);
  pass(10s);
  for (const request_id id : {1U, 2U}) tell(connection, net::event::response{id, {}});
  CHECK(state() == broker_state::fine);
}

TEST_CASE_METHOD(monitored_broker, "an idle broker is checked once if another one hangs") {
  brokers.learn({{.id = 2, .host = "two", .port = 9092}}, step);
  (void)brokers.acquire(2, lane::control, now, step);
  end_step();  // its handshake never ends
  responds = GENERATE(true, false);
  pass(8s);
  CHECK(monitor.states(now).at(2) == broker_state::unreachable);
  CHECK(state() == (responds ? broker_state::fine : broker_state::unreachable));
  pass(1min);
  CHECK(opened.size() == 1);
}

TEST_CASE_METHOD(
    monitored_broker,
    "while two handshakes hang there is no check, and a third broker is unreachable only if nothing responds") {
  for (const std::int32_t id : {2, 3}) {
    brokers.learn({{.id = id, .host = "other", .port = id}}, step);
    (void)brokers.acquire(id, lane::control, now, step);
    end_step();
    tell(brokers.ready_link(id, lane::control).id, net::event::accepted{});
  }
  const bool is_idle = GENERATE(false, true);
  if (!is_idle) send(1);
  brokers.learn({{.id = 4, .host = "other", .port = 4}}, step);
  (void)brokers.acquire(4, lane::control, now, step);
  end_step();
  for (int second = 0; second < 20; ++second, pass(1s))
    tell(brokers.ready_link(4, lane::control).id, net::event::ready{});
  CHECK(state() == (is_idle ? broker_state::fine : broker_state::slow));
  pass(9s);
  CHECK(state() == broker_state::unreachable);
  CHECK(opened.empty());
}

TEST_CASE_METHOD(monitored_broker, "a broker whose response keeps arriving is slow and gets no check") {
  send(1);
  for (int turn = 0; turn < 100; ++turn) {
    pass(200ms);
    tell(connection, net::event::progress{});
  }
  CHECK(state() == broker_state::slow);
  CHECK(opened.empty());
}

TEST_CASE_METHOD(monitored_broker, "the pause of a quota makes no response overdue") {
  send(1);
  rule.on_pause(connection, now + 10s);
  step.postpone.push_back({connection, 10s});
  end_step();
  pass(9900ms);
  CHECK(state() == broker_state::throttled);
  pass(1s);
  CHECK(state() == broker_state::fine);
  CHECK(opened.empty());
}

TEST_CASE_METHOD(monitored_broker, "a failed broker that the core no longer uses recovers once metadata lists it") {
  send(1);
  lose(1, client_errc::connection_lost);
  CHECK(state() == broker_state::unreachable);
  network_actions ignored;
  brokers.update({{.id = 2, .host = "two", .port = 9092}}, ignored);
  pass(1min);
  CHECK(state() == broker_state::unreachable);
  CHECK(opened.empty());
  brokers.update({{.id = 1, .host = "one", .port = 9092}}, ignored);
  pass(6s);
  CHECK(state() == broker_state::fine);
  CHECK(closed == 1);
}

TEST_CASE_METHOD(monitored_broker, "checks do not repeat a login that was rejected") {
  responds = false;
  send(1);
  pass(2s);
  tell(opened.at(0), net::event::closed{client_errc::authentication_failed, refusal::login});
  pass(1min);
  CHECK(opened.size() == 1);
}

TEST_CASE("a client whose metrics nobody reads opens no connection for checks") {
  monitored_broker one(false);
  one.responds = false;
  one.send(1);
  one.pass(10s);
  CHECK(one.opened.empty());
  CHECK(one.state() == broker_state::slow);
  one.pass(4s);
  CHECK(one.state() == broker_state::unreachable);
}

}  // namespace
}  // namespace kafka::client
