// SPDX-License-Identifier: Apache-2.0
// Attempts to reach any broker while some servers do not respond. The addresses of one name are in dialer_test.cpp.
#include <chrono>

#include "fake/control.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::test {
namespace {

using namespace std::chrono_literals;

/// A client that has all three nodes as its bootstrap servers, and logs in.
class bootstrapping_fixture : public cluster_fixture {
 public:
  explicit bootstrapping_fixture(const connection_config& connection = {})
      : cluster_fixture(with_login()), core(with_all_servers(connection)), client(cluster, core) {
    log_in_with("sesame");
  }

  void log_in_with(const char* password) {
    client.log_in_with({.mechanism = "PLAIN", .username = "alice", .password = password});
  }
  void ignore(api_key key, std::size_t times) {
    cluster.control(key, [](auto&) { return fake_verdict{fake_verdict::kind::swallow, {}, {}}; }, times);
  }
  /// The hosts of the first attempts, which the client chooses at random.
  void switch_off(std::size_t hosts) {
    for (std::int32_t id = -3; hosts-- > 0; ++id)
      client.set_reachable(core.brokers().address_of(id).port - 9091, false);
  }
  bool gets_metadata(std::chrono::milliseconds limit, bool rebootstraps_quickly = false) {
    const auto before = core.view().version;
    client.post(client::event::bootstrap_changed{with_all_servers({}).bootstrap, true, false, rebootstraps_quickly});
    return client.run_until([&] { return core.view().version > before; }, limit);
  }
  [[nodiscard]] std::size_t logins() const { return requests(api_key::sasl_handshake); }

  client::core core;
  simulated_client client;

 private:
  static fake_cluster_options with_login() {
    fake_cluster_options out = nodes(3);
    out.security.protocol = security_protocol::sasl_plaintext;
    out.security.users = {{"alice", "sesame"}};
    return out;
  }
  static client::core_config with_all_servers(const connection_config& connection) {
    client::core_config out = core_settings();
    out.connection = connection;
    for (const std::int32_t port : {9093, 9094}) out.bootstrap.push_back({-1, "127.0.0.1", port, {}});
    return out;
  }
};

TEST_CASE("a client whose first bootstrap servers are switched off soon uses another, and closes the other attempts") {
  const std::size_t silent = GENERATE(1U, 2U);
  bootstrapping_fixture self;
  self.switch_off(silent);
  CHECK(self.gets_metadata(silent == 1 ? 500ms : 1300ms));
  CHECK(self.client.open() == 1);
  self.client.run_for(1min);
  CHECK_FALSE(self.core.last_failure());
  CHECK(self.logins() == 1);
}

TEST_CASE("a server that has accepted the connection gets one second before another one is tried") {
  bootstrapping_fixture self;
  self.ignore(api_key::api_versions, 1);
  CHECK_FALSE(self.gets_metadata(900ms));
  CHECK(self.client.opened() == 1);
  CHECK(self.gets_metadata(200ms));
  CHECK(self.client.open() == 1);
  CHECK(self.logins() == 1);
}

TEST_CASE("two servers that have accepted keep their connections until the first times out, and then both end") {
  bootstrapping_fixture self;
  self.ignore(api_key::api_versions, 2);
  CHECK_FALSE(self.gets_metadata(9900ms));
  CHECK(self.client.opened() == 2);
  CHECK(self.client.open() == 2);
  CHECK(self.gets_metadata(200ms));
  CHECK(self.client.open() == 1);
}

TEST_CASE("a start makes one login at any distance, also with a wrong password") {
  const std::chrono::milliseconds round_trip(GENERATE(0, 190, 210, 400, 700, 2000));
  const bool is_right = GENERATE(true, false);
  CAPTURE(round_trip.count(), is_right);
  bootstrapping_fixture self;
  if (is_right) {
    self.client.set_round_trip(round_trip);
  } else {
    self.log_in_with("wrong");
    // With set_round_trip(), the end of the connection would overtake the rejection.
    self.cluster.set_latency(std::nullopt, {round_trip, round_trip});
  }
  CHECK(self.gets_metadata(6 * round_trip + 10ms) == is_right);
  self.client.run_for(3s);
  CHECK(self.logins() == 1);
  // Here only the response is slow, not the connect, so the first server looks silent.
  const bool looks_silent = !is_right && round_trip > 1s;
  CHECK(self.client.accepted() == (looks_silent ? 2U : 1U));
  if (round_trip < 400ms) CHECK(self.client.opened() == 1);
}

TEST_CASE("a server that responds after another has rejected the password gets no login") {
  bootstrapping_fixture self;
  self.log_in_with("wrong");
  self.client.set_round_trip(2s);
  CHECK_FALSE(self.gets_metadata(100ms));
  self.client.set_round_trip(0ms);
  self.client.run_for(9s);
  CHECK(self.client.opened() == 2);
  CHECK(self.logins() == 1);
}

TEST_CASE("a login that hangs is not repeated for seven seconds, and is replaced within ten") {
  bootstrapping_fixture self;
  self.ignore(api_key::sasl_authenticate, 1);
  CHECK_FALSE(self.gets_metadata(7s));
  CHECK(self.client.opened() == 1);
  CHECK(self.gets_metadata(2s));
}

TEST_CASE("attempts do not soon overlap while a token is awaited, or if a proxy requires a login") {
  const bool has_proxy = GENERATE(true, false);
  bootstrapping_fixture self({.socks5_username = has_proxy ? "bob" : ""});
  if (!has_proxy) self.client.post(client::event::login_awaited{{client_errc::connect_failed, "no token yet"}});
  self.switch_off(1);
  CHECK_FALSE(self.gets_metadata(3s));
  self.client.post(client::event::login_awaited{});
  CHECK(self.client.opened() == 1);
  CHECK(self.gets_metadata(has_proxy ? 9s : 1s));
}

TEST_CASE("a server that has refused is tried again while another attempt hangs, without a busy loop") {
  bootstrapping_fixture self;
  self.switch_off(1);
  CHECK_FALSE(self.gets_metadata(100ms));
  self.client.refuse(1000);
  self.client.run_for(6s);
  CHECK(self.client.ticks() < 60);
  self.client.refuse(0);
  CHECK(self.gets_metadata(1300ms));
}

TEST_CASE("a client with librdkafka's back-off resumes within a second of a total outage") {
  bootstrapping_fixture self({.reconnect_backoff = 100ms, .reconnect_backoff_max = 10s});
  REQUIRE(self.gets_metadata(1s, true));
  for (const std::int32_t id : {1, 2, 3}) self.cluster.stop_node(id);
  self.client.nudge();
  REQUIRE_FALSE(self.gets_metadata(std::chrono::seconds(GENERATE(20, 23, 26, 29))));
  for (const std::int32_t id : {1, 2, 3}) self.cluster.start_node(id);
  CHECK(self.gets_metadata(1s));
  for (const std::int32_t id : {1, 2, 3})
    CHECK(self.core.brokers().retry_at(id, client::lane::produce) <= self.client.now().steady);
}

TEST_CASE("brokers that are only slow keep their client, although a bootstrap server of another cluster responds") {
  fake_cluster_options other = nodes(1);
  other.port = 9192;
  other.seed = 77;
  fake::cluster standby(other);
  producer_fixture self({}, 2);
  self.client.network().add_cluster(standby);
  self.create_topic("t");
  self.send("t", "a");
  REQUIRE(self.run_until_completed(1));
  const std::string home = self.core.brokers().cluster_id();
  self.client.set_round_trip(2s);
  for (const std::int32_t id : {1, 2}) self.cluster.drop_connections(id);
  self.client.nudge();
  const auto before = self.core.view().version;
  self.client.post(client::event::bootstrap_changed{{{-1, "127.0.0.1", 9192, {}}}, true});
  self.client.run_for(1s);
  self.client.set_round_trip(0s);  // for the third attempt
  CHECK(self.client.run_until([&] { return self.core.view().version > before; }, 3500ms));
  CHECK_FALSE(standby.requests().empty());
  CHECK(self.core.brokers().cluster_id() == home);
}

}  // namespace
}  // namespace kafka::test
