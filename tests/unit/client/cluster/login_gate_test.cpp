// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/login_gate.hpp"

#include "client/cluster/broker_directory.hpp"
#include "support/catch.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;
using state = broker_directory::state;

const steady_time begin{1h};
const error wrong_password(client_errc::authentication_failed, "wrong password");

TEST_CASE(
    "after an authentication failure, the next user call retries immediately and background work after ten seconds") {
  login_gate gate;
  REQUIRE_FALSE(gate.closed(begin));
  gate.refused(wrong_password, begin);
  CHECK(gate.closed(begin) == client_errc::authentication_failed);
  CHECK(gate.closed(begin + 9999ms));
  CHECK_FALSE(gate.closed(begin + 10s));
  gate.user_called(begin + 1ms);
  CHECK_FALSE(gate.closed(begin + 1ms));
}

TEST_CASE("continuous calls cause only a few authentication attempts per minute") {
  login_gate gate;
  int logins = 0;
  for (steady_time now = begin; now < begin + 60s; now += 10ms) {
    gate.user_called(now);
    if (gate.closed(now)) continue;
    ++logins;
    gate.refused(wrong_password, now);
  }
  CHECK(logins >= 6);
  CHECK(logins <= 12);
  gate.accepted();
  CHECK_FALSE(gate.is_in_doubt());
}

class refusing_cluster {
 public:
  refusing_cluster() : directory_({}, {{-1, "a", 1, {}}, {-2, "b", 2, {}}, {-3, "c", 3, {}}}, 1) {}

  /// Connects to whichever broker comes next; refused or not.
  [[nodiscard]] state connect(steady_time now) {
    const auto chosen = directory_.choose(lane::control, now);
    if (!chosen) return state::waiting;
    const state outcome = directory_.acquire(*chosen, lane::control, now, out_);
    if (outcome == state::connecting) last_ = out_.open.back().connection;
    return outcome;
  }
  void refuse(refusal kind, steady_time now) { (void)directory_.closed(last_, wrong_password, now, out_, kind); }
  void accept() { directory_.ready(last_, {}, out_); }
  [[nodiscard]] broker_directory& directory() { return directory_; }

 private:
  broker_directory directory_;
  network_actions out_;
  connection_id last_ = 0;
};

TEST_CASE("rejected credentials are not retried on the other brokers") {
  refusing_cluster cluster;
  REQUIRE(cluster.connect(begin) == state::connecting);
  cluster.refuse(refusal::login, begin);
  CHECK(cluster.directory().why_refused(any_node, begin) == client_errc::authentication_failed);
  network_actions unused;
  CHECK(cluster.directory().acquire(-2, lane::control, begin, unused) == state::refused);
  cluster.directory().user_called(begin + 1s);
  REQUIRE(cluster.connect(begin + 1s) == state::connecting);
  // Until it is known what becomes of that, nobody else logs in.
  network_actions out;
  for (const std::int32_t node : {-1, -2, -3}) {
    CHECK(cluster.directory().acquire(node, lane::produce, begin + 1s, out) == state::waiting);
  }
  CHECK(out.open.empty());
  cluster.accept();
  CHECK(cluster.directory().acquire(-1, lane::produce, begin + 1s, out) == state::connecting);
}

TEST_CASE("the other brokers are tried if one has an invalid certificate, until all have failed") {
  refusing_cluster cluster;
  for (int broker = 0; broker != 3; ++broker) {
    REQUIRE_FALSE(cluster.directory().why_refused(any_node, begin));
    REQUIRE(cluster.connect(begin) == state::connecting);
    cluster.refuse(refusal::protection, begin);
  }
  CHECK(cluster.directory().why_refused(any_node, begin) == client_errc::authentication_failed);
  CHECK_FALSE(cluster.directory().why_refused(any_node, begin + 10s));
  CHECK(cluster.connect(begin + 10s) == state::connecting);
}

TEST_CASE("brokers that become unreachable after rejecting a client are retried with backoff") {
  refusing_cluster cluster;
  for (int broker = 0; broker != 3; ++broker) {
    REQUIRE(cluster.connect(begin) == state::connecting);
    cluster.refuse(refusal::protection, begin);
  }
  int attempts = 0;
  for (; attempts != 10 && cluster.connect(begin + 10s) == state::connecting; ++attempts) {
    cluster.refuse(refusal::none, begin + 10s);
  }
  CHECK(attempts == 3);
}

TEST_CASE("a broker that rejects a client that other brokers accept is avoided for a while") {
  refusing_cluster cluster;
  REQUIRE(cluster.connect(begin) == state::connecting);
  cluster.accept();
  network_actions out;
  cluster.directory().update({{1, "x", 1, {}}}, out);
  REQUIRE(cluster.directory().acquire(1, lane::produce, begin, out) == state::connecting);
  const auto made = out.open.back().connection;
  (void)cluster.directory().closed(made, wrong_password, begin, out, refusal::login);
  CHECK_FALSE(cluster.directory().why_refused(any_node, begin));
  CHECK(cluster.directory().acquire(1, lane::produce, begin + 9s, out) == state::refused);
  CHECK(cluster.directory().why_refused(1, begin + 9s) == client_errc::authentication_failed);
  CHECK(cluster.directory().acquire(1, lane::produce, begin + 10s, out) == state::connecting);
}

TEST_CASE("calls fail immediately when host names stay unresolvable for bootstrap.resolve.timeout.ms") {
  const error no_name(client_errc::resolve_failed, "a: no such host");
  for (const auto limit : {0ms, 500ms}) {
    connection_config config;
    config.bootstrap_resolve_timeout = limit;
    broker_directory directory(config, {{-1, "a", 1, {}}}, 1);
    network_actions out;
    steady_time now = begin;
    while (now < begin + 2s && !directory.why_refused(any_node, now)) {
      if (directory.acquire(-1, lane::control, now, out) == state::connecting) {
        (void)directory.closed(out.open.back().connection, no_name, now, out);
      }
      now += 10ms;
    }
    if (limit == 0ms) {
      CHECK(now == begin + 2s);
    } else {
      CHECK(directory.why_refused(any_node, now) == client_errc::resolve_failed);
      CHECK_FALSE(directory.why_refused(any_node, now).retriable());  // or an admin call would try again
      CHECK(now - begin >= limit);
      CHECK(now - begin < 2 * limit + 100ms);
    }
  }
}

}  // namespace
}  // namespace kafka::client
