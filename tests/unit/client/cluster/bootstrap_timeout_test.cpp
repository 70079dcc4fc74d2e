// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/bootstrap_timeout.hpp"

#include "base/error_parts.hpp"
#include "client/cluster/broker_directory.hpp"
#include "client/core.hpp"
#include "support/catch.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;
using Catch::Matchers::Contains;

const steady_time first_attempt{1h};
const error nobody_listens(client_errc::connect_failed, "Connection refused");

/// Connects to whichever bootstrap server comes next, and fails, until calls fail or `until` has passed.
class unreachable_cluster {
 public:
  explicit unreachable_cluster(std::chrono::milliseconds timeout)
      : directory_(with(timeout), {{-1, "a", 1, {}}, {-2, "b", 2, {}}}, 1) {}

  /// Returns how long it took until calls failed.
  std::chrono::milliseconds fail_until_given_up(const error& why, refusal kind,
                                                std::chrono::milliseconds attempt = 0ms) {
    const steady_time from = now_;
    while (now_ - from < 10s && !directory_.why_refused(any_node, now_)) {
      const auto chosen = directory_.choose(lane::control, now_);
      if (chosen && directory_.acquire(*chosen, lane::control, now_, out_) == broker_directory::state::connecting) {
        const auto made = out_.open.back().connection;
        now_ += attempt;
        (void)directory_.closed(made, why, now_, out_, kind);
      } else {
        now_ += 10ms;
      }
    }
    return std::chrono::duration_cast<std::chrono::milliseconds>(now_ - from);
  }
  void connect() {
    const auto chosen = directory_.choose(lane::control, now_);
    REQUIRE(chosen);
    REQUIRE(directory_.acquire(*chosen, lane::control, now_, out_) == broker_directory::state::connecting);
    directory_.ready(out_.open.back().connection, {}, out_);
  }
  /// The lines that are written even where the user has set no log.
  [[nodiscard]] std::vector<std::string> errors() const {
    std::vector<std::string> out;
    for (const auto& [level, line] : out_.log) {
      if (level == log_level::error) out.push_back(line);
    }
    return out;
  }
  [[nodiscard]] error reason() const { return directory_.why_refused(any_node, now_); }
  [[nodiscard]] broker_directory& directory() { return directory_; }
  void pass(std::chrono::milliseconds time) { now_ += time; }
  [[nodiscard]] steady_time now() const { return now_; }

 private:
  static connection_config with(std::chrono::milliseconds timeout) {
    connection_config config;
    config.bootstrap_connect_timeout = timeout;
    return config;
  }

  steady_time now_ = first_attempt;
  broker_directory directory_;
  network_actions out_;
};

TEST_CASE(
    "calls fail permanently with every cause when all bootstrap servers have refused connections for long enough") {
  unreachable_cluster cluster(500ms);
  const auto took = cluster.fail_until_given_up(nobody_listens, refusal::none);
  CHECK(took >= 500ms);
  CHECK(took < 1500ms);
  CHECK(cluster.reason() == client_errc::connect_failed);
  CHECK_FALSE(cluster.reason().retriable());
  CHECK_THAT(cluster.reason().cause(), Contains("a:1: Connection refused"));
  CHECK_THAT(cluster.reason().cause(),
             Contains("b:2: Connection refused") && Contains("; check that the broker is running"));
}

TEST_CASE("each unresponsive bootstrap server gets one attempt") {
  unreachable_cluster cluster(500ms);
  const error silence(client_errc::request_timed_out, "no answer");
  CHECK(cluster.fail_until_given_up(silence, refusal::none, 2000ms) == 4000ms);
  CHECK_THAT(cluster.reason().cause(), Contains("(security.protocol)"));
}

TEST_CASE("calls keep waiting while the name server is busy or no bootstrap timeout is set") {
  CHECK(unreachable_cluster(500ms).fail_until_given_up({client_errc::resolve_failed, "busy"}, refusal::passing) >= 10s);
  CHECK(unreachable_cluster(0ms).fail_until_given_up(nobody_listens, refusal::none) >= 10s);
}

TEST_CASE("once a broker has accepted the client, outages are waited out") {
  unreachable_cluster cluster(500ms);
  cluster.connect();
  CHECK(cluster.fail_until_given_up(nobody_listens, refusal::none) >= 10s);
  CHECK(cluster.errors().empty());
}

TEST_CASE("the cause is logged once while calls wait for the first broker") {
  unreachable_cluster cluster(0ms);
  (void)cluster.fail_until_given_up(nobody_listens, refusal::none);
  const std::vector<std::string> lines = cluster.errors();
  REQUIRE(lines.size() == 1);
  CHECK_THAT(lines[0], Contains("a:1: Connection refused") && Contains("b:2: Connection refused") &&
                           Contains("; check that the broker is running"));
}

TEST_CASE("bootstrapping fails if a token cannot be obtained, but not if it is only slow") {
  unreachable_cluster cluster(500ms);
  network_actions out;
  (void)cluster.directory().acquire(-1, lane::control, cluster.now(), out);
  cluster.pass(4s);
  const error late = error_parts::lacking_token({client_errc::connect_failed, "idp:443: no answer"});
  cluster.directory().login_awaited(late, false, cluster.now());
  CHECK_FALSE(cluster.reason());
  cluster.directory().login_awaited(late, true, cluster.now());
  CHECK_THAT(cluster.reason().cause(), Contains("idp:443: no answer"));
}

TEST_CASE("waiting producers are notified of the bootstrap timeout even if the last failure is unchanged") {
  connection_config config;
  config.bootstrap_connect_timeout = 500ms;
  core client({.connection = config, .bootstrap = {{-1, "a", 1, {}}}});
  steady_time now = first_attempt;
  bool is_reported = false;
  actions* out = &client.next(event::topic_wanted{"t", never}, now);
  while (now < first_attempt + 5s && !is_reported) {
    const auto opened = std::exchange(out->open, {});
    for (const auto& reported : out->reachability) is_reported = reported.is_refusal;
    out->clear();
    if (!opened.empty()) {
      const error why(client_errc::not_kafka, "a:1: this is the port of a web server");
      net::connection_event end = net::event::closed{why};
      out = &client.next(opened.front().connection, end, now);
    } else {
      now += 10ms;
      out = &client.next(event::tick{}, now);
    }
  }
  CHECK(is_reported);
  CHECK(now < first_attempt + 2s);
}

TEST_CASE("no advice is added to an error that already names the setting") {
  const error tls = error_parts::mended_by(remedy::protocol, {client_errc::not_kafka, "a:1: the port uses TLS"},
                                           "; set security.protocol");
  CHECK(with_advice(tls) == tls);
  const error login(client_errc::authentication_failed, "a:1: wrong password");
  CHECK(with_advice(login) == login);
}

}  // namespace
}  // namespace kafka::client
