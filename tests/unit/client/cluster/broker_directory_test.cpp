// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/broker_directory.hpp"

#include "support/catch.hpp"
#include "unit/start_time.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;
using state = broker_directory::state;

using test::start;

std::vector<node> two_servers() {
  return {{-1, "a", 1, {}}, {-2, "b", 2, {}}};
}

struct directory_fixture {
  broker_directory directory{{}, two_servers(), 7};
  network_actions out;

  connection_id connect(std::int32_t node_id, lane on, steady_time now) {
    REQUIRE(directory.acquire(node_id, on, now, out) == state::connecting);
    return out.open.back().connection;
  }
};

TEST_CASE_METHOD(directory_fixture, "each lane of a node has a connection of its own") {
  const connection_id control = connect(-1, lane::control, start);
  const connection_id fetch = connect(-1, lane::fetch, start);
  REQUIRE(control != fetch);
  REQUIRE(directory.acquire(-1, lane::control, start, out) == state::connecting);
  REQUIRE(out.open.size() == 2);
  directory.ready(control, {}, out);
  REQUIRE(directory.acquire(-1, lane::control, start, out) == state::ready);
  REQUIRE(directory.acquire(-1, lane::fetch, start, out) == state::connecting);
}

TEST_CASE_METHOD(directory_fixture, "an early connection that fails is only reported if a request has needed it") {
  directory.learn({{1, "c", 3, {}}}, out);
  directory.connect_early(1, lane::fetch, start, out);
  const bool is_needed = GENERATE(false, true);
  if (is_needed) REQUIRE(directory.acquire(1, lane::fetch, start, out) == state::connecting);
  REQUIRE(out.open.size() == 1);
  REQUIRE(directory.closed(out.open[0].connection, error(client_errc::connect_failed), start, out));
  CHECK(out.log.size() == (is_needed ? 1U : 0U));
  CHECK(static_cast<bool>(directory.last_failure()) == is_needed);
  CHECK(directory.acquire(1, lane::fetch, start, out) == (is_needed ? state::waiting : state::connecting));
}

TEST_CASE_METHOD(directory_fixture, "an unreachable broker is retried with a backoff of at most one second") {
  steady_time now = start;
  auto pause = 0ms;
  for (int attempt = 0; attempt < 12; ++attempt) {
    const connection_id made = connect(-1, lane::control, now);
    REQUIRE(directory.closed(made, error(client_errc::connect_failed), now, out));
    REQUIRE(directory.acquire(-1, lane::control, now, out) == state::waiting);
    pause = std::chrono::duration_cast<std::chrono::milliseconds>(directory.retry_at(-1, lane::control) - now);
    REQUIRE(pause >= 40ms);
    REQUIRE(pause <= 1200ms);
    now = directory.retry_at(-1, lane::control);
  }
  REQUIRE(pause >= 800ms);
}

TEST_CASE_METHOD(directory_fixture,
                 "a pending authentication is the reported cause of late requests, unless a connection has failed") {
  const error awaited(client_errc::connect_failed, "no token yet");
  directory.login_awaited(awaited, false, start);
  CHECK(directory.last_failure() == awaited);
  CHECK(directory.awaits_login());
  directory.login_awaited({}, false, start);
  CHECK_FALSE(directory.last_failure());
  (void)directory.closed(connect(-1, lane::control, start), error(client_errc::connect_failed, "refused"), start, out);
  directory.login_awaited(awaited, false, start);
  CHECK(directory.last_failure().cause().find("refused") != std::string::npos);
  CHECK_FALSE(directory.awaits_login());
}

TEST_CASE_METHOD(directory_fixture, "an outage is logged when it begins, at increasing intervals and when it ends") {
  directory.learn({{1, "a", 1, {}}}, out);
  const std::int32_t server = directory.describe(-1) == "a:1" ? -1 : -2;  // the same broker
  directory.ready(connect(server, lane::fetch, start), {}, out);
  steady_time now = start;
  while (now < start + 10min) {
    for (const std::int32_t node_id : {server, 1}) {
      const connection_id made = connect(node_id, lane::control, now);
      const client_errc why = now == start ? client_errc::connection_lost : client_errc::connect_failed;
      (void)directory.closed(made, error(why, "refused"), now, out);
    }
    now = std::max(directory.retry_at(server, lane::control), directory.retry_at(1, lane::control));
  }
  directory.ready(connect(1, lane::control, now), {}, out);
  const std::vector<action::write_log>& lines = out.log;
  REQUIRE(lines.size() == 7);
  for (std::size_t each = 0; each < 6; ++each) CHECK(lines[each].level == log_level::warning);
  CHECK_THAT(lines[2].line, Catch::Matchers::Contains("refused") && Catch::Matchers::Contains("times in 6"));
  CHECK(lines[6] == action::write_log{log_level::info, "connected to a:1 (id 1) again"});
}

TEST_CASE_METHOD(directory_fixture, "a closed idle connection is not a failure and may be reopened immediately") {
  const connection_id made = connect(-1, lane::control, start);
  directory.ready(made, {}, out);
  (void)directory.closed(made, error(client_errc::connection_lost), start, out);
  REQUIRE(directory.acquire(-1, lane::control, start, out) == state::connecting);
  REQUIRE_FALSE(directory.last_failure());
}

TEST_CASE_METHOD(directory_fixture, "a not_kafka error is kept when the peer later stops responding") {
  steady_time now = start;
  for (const client_errc each : {client_errc::not_kafka, client_errc::request_timed_out}) {
    (void)directory.closed(connect(-1, lane::control, now), error(each), now, out);
    now = directory.retry_at(-1, lane::control);
    REQUIRE(directory.last_failure() == client_errc::not_kafka);
  }
  (void)directory.closed(connect(-1, lane::control, now), error(client_errc::connect_failed), now, out);
  REQUIRE(directory.last_failure() == client_errc::connect_failed);
}

TEST_CASE_METHOD(directory_fixture, "a broker that moved gets a new connection and loses the old one") {
  directory.update({{1, "x", 1, {}}}, out);
  const connection_id made = connect(1, lane::produce, start);
  directory.ready(made, {}, out);
  directory.update({{1, "x", 2, {}}}, out);
  REQUIRE(out.close.size() == 1);
  REQUIRE(out.close[0].connection == made);
  REQUIRE_FALSE(directory.find(made));
  REQUIRE(directory.acquire(1, lane::produce, start, out) == state::connecting);
  REQUIRE(out.open.back().port == 2);
}

TEST_CASE_METHOD(directory_fixture, "a broker takes over the connection to the bootstrap server at its address") {
  const connection_id made = connect(-1, lane::control, start);
  const auto server = out.open.back();
  directory.ready(made, {}, out);
  ++directory.ready_link(-1, lane::control).in_flight;
  directory.update({{1, server.host, 9, {}}, {2, server.host, server.port, {}}}, out);
  CHECK(connect(1, lane::control, start) != made);
  CHECK(connect(2, lane::fetch, start) != made);
  CHECK(directory.acquire(2, lane::control, start, out) == state::ready);
  CHECK(directory.find(made) == broker_directory::broker_lane{2, lane::control});
  CHECK(directory.ready_link(2, lane::control).in_flight == 1);
  CHECK(directory.acquire(-1, lane::control, start, out) == state::connecting);
}

TEST_CASE_METHOD(directory_fixture,
                 "a broker gets a connection of its own if the bootstrap server's is not ready or throttled") {
  const connection_id made = connect(-1, lane::control, start);
  const auto server = out.open.back();
  directory.update({{1, server.host, server.port, {}}, {2, server.host, server.port, {}}}, out);
  CHECK(connect(1, lane::control, start) != made);
  directory.ready(made, {}, out);
  directory.throttled({-1, lane::control}, start, start + 1s, out);
  CHECK(connect(2, lane::control, start) != made);
}

TEST_CASE_METHOD(directory_fixture,
                 "a throttled broker gets requests for any broker only if no other broker is available") {
  directory.update({{1, "x", 1, {}}, {2, "y", 1, {}}}, out);
  directory.ready(connect(1, lane::control, start), {}, out);
  REQUIRE(directory.choose(lane::control, start) == 1);
  directory.throttled({1, lane::control}, start, start + 5s, out);
  REQUIRE(directory.choose(lane::control, start) == 2);
  REQUIRE(directory.choose(lane::control, start + 5s) == 1);
  directory.update({{1, "x", 1, {}}}, out);
  REQUIRE(directory.choose(lane::control, start) == 1);
}

TEST_CASE_METHOD(directory_fixture, "a metadata response without brokers does not remove known brokers") {
  directory.update({{1, "x", 1, {}}}, out);
  directory.update({}, out);
  REQUIRE(directory.choose(lane::control, start) == 1);
}

TEST_CASE_METHOD(directory_fixture,
                 "a request for any broker prefers a connected broker, then a known one, then a bootstrap server") {
  REQUIRE(directory.choose(lane::control, start).value() < 0);
  directory.update({{1, "x", 1, {}}, {2, "y", 2, {}}}, out);
  REQUIRE(directory.choose(lane::control, start).value() > 0);
  directory.ready(connect(-2, lane::control, start), {}, out);
  REQUIRE(directory.choose(lane::control, start) == -2);
}

TEST_CASE_METHOD(directory_fixture, "the client falls back to the bootstrap servers when all known brokers are gone") {
  directory.update({{1, "x", 1, {}}}, out);
  (void)directory.closed(connect(1, lane::control, start), error(client_errc::connect_failed), start, out);
  REQUIRE(directory.choose(lane::control, start).value() < 0);
}

TEST_CASE_METHOD(directory_fixture, "a client that must rebootstrap tries the bootstrap servers in turn") {
  const std::int32_t first = directory.choose(lane::control, start).value();
  const connection_id asked = connect(first, lane::control, start);
  directory.ready(asked, {}, out);
  directory.update({{1, "x", 1, {}}}, out);
  const connection_id produces = connect(1, lane::produce, start);
  directory.ready(produces, {}, out);
  directory.ready(connect(1, lane::control, start), {}, out);

  directory.start_anew(out);
  REQUIRE_FALSE(directory.find(asked));  // its name is looked up anew
  REQUIRE(directory.find(produces));     // what is under way goes on
  REQUIRE(directory.next_retry(lane::control) <= start);
  const std::int32_t second = directory.choose(lane::control, start + 1s).value();
  REQUIRE(second < 0);
  REQUIRE(second != first);
  directory.ready(connect(second, lane::control, start + 1s), {}, out);
  directory.start_anew(out);
  REQUIRE(directory.choose(lane::control, start + 2s) == first);

  directory.update({{1, "x", 1, {}}}, out);
  REQUIRE(directory.choose(lane::control, start + 2s) == 1);
  REQUIRE(directory.find(produces));
}

TEST_CASE("without metadata recovery, only the brokers in the metadata are used") {
  broker_directory directory({.metadata_recovery = metadata_recovery::none}, {{-1, "one", 1, {}}}, 7);
  network_actions out;
  REQUIRE(directory.choose(lane::control, start) == -1);
  directory.update({{1, "x", 1, {}}}, out);
  REQUIRE(directory.acquire(1, lane::control, start, out) == broker_directory::state::connecting);
  const connection_id made = out.open.back().connection;
  (void)directory.closed(made, error(client_errc::connect_failed), start, out);
  REQUIRE_FALSE(directory.choose(lane::control, start));
  directory.start_anew(out);
  const steady_time next = directory.next_retry(lane::control);
  REQUIRE(next > start);
  REQUIRE(directory.choose(lane::control, next) == 1);
}

TEST_CASE_METHOD(directory_fixture, "when no broker returns metadata, the bootstrap servers are tried first, once") {
  directory.update({{1, "x", 1, {}}}, out);
  const connection_id made = connect(1, lane::control, start);
  directory.ready(made, {}, out);
  REQUIRE(directory.choose(lane::control, start) == 1);
  directory.ask_bootstrap_next();
  REQUIRE(directory.choose(lane::control, start).value() < 0);
  directory.heard(made, start);
  REQUIRE(directory.choose(lane::control, start) == 1);
}

TEST_CASE_METHOD(directory_fixture,
                 "no broker is chosen while all are in backoff, and the next retry time is returned") {
  for (const std::int32_t id : {-1, -2}) {
    (void)directory.closed(connect(id, lane::control, start), error(client_errc::connect_failed), start, out);
  }
  REQUIRE_FALSE(directory.choose(lane::control, start));
  const steady_time next = directory.next_retry(lane::control);
  REQUIRE(next > start);
  REQUIRE(directory.choose(lane::control, next));
}

TEST_CASE_METHOD(directory_fixture, "a node that is not in the metadata is unknown") {
  REQUIRE(directory.acquire(42, lane::control, start, out) == state::unknown);
}

TEST_CASE_METHOD(directory_fixture, "a broker that throttles all the time is logged once a minute") {
  directory.update({{1, "a", 1, {}}}, out);
  (void)directory.take_conditions();
  directory.throttled({1, lane::fetch}, start, start + 250ms, out);
  directory.throttled({1, lane::fetch}, start + 1s, start + 2s, out);
  REQUIRE(out.log.size() == 1);
  REQUIRE(out.log.front() ==
          action::write_log{log_level::warning,
                            "a:1 (id 1) is throttling this client for 250 ms because the client exceeded its quota"});
  const auto reported = directory.take_conditions();
  REQUIRE(reported.size() == 1);
  REQUIRE(reported.front().throttled_until == start + 2s);
  directory.throttled({1, lane::fetch}, start + 60s, start + 61s, out);
  REQUIRE(out.log.size() == 2);
}

}  // namespace
}  // namespace kafka::client
