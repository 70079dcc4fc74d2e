// SPDX-License-Identifier: Apache-2.0
// Clients that log in, over hours: sessions that end, passwords that change.
#include <chrono>
#include <optional>

#include "support/client_fixtures.hpp"

namespace kafka::test {
namespace {

using namespace std::chrono_literals;

fake_cluster_options guarded(std::chrono::milliseconds session_lifetime = 0ms) {
  fake_cluster_options out = nodes(3);
  out.security.protocol = security_protocol::sasl_plaintext;
  out.security.users = {{"alice", "sesame"}};
  out.security.session_lifetime = session_lifetime;
  return out;
}

/// A consumer of `t` that logs in as alice.
class guarded_fixture : public consumer_fixture {
 public:
  explicit guarded_fixture(const fake_cluster_options& options, const char* password = "sesame",
                           const consumer_config& settings = {})
      : consumer_fixture(settings, options) {
    client.log_in_with({.mechanism = "PLAIN", .username = "alice", .password = password});
    create_topic("t");
    write("t", {"first"});
    assign("t", position::oldest());
  }
};

TEST_CASE("sessions that expire every ten seconds cause no interruption for an hour") {
  guarded_fixture self(guarded(10s));
  REQUIRE(self.run_until_received(1));
  self.client.run_for(1min);
  const std::size_t opened = self.client.opened();
  for (std::size_t minute = 1; minute <= 60; ++minute) {
    self.client.run_for(1min);
    self.write("t", {std::to_string(minute)});
    REQUIRE(self.run_until_received(minute + 1, 1s));
  }
  CHECK(self.failures.empty());
  CHECK(self.client.opened() <= opened + 20);  // those of idle connections
  CHECK(self.cluster.state().login_count() >= 360);
}

TEST_CASE("a wrong password is not retried continuously, and a corrected one is picked up") {
  guarded_fixture self(guarded(), "wrong");
  self.client.run_for(1h);
  CHECK(self.cluster.state().login_count() == 0);
  const std::size_t attempts = self.requests(api_key::sasl_authenticate);
  CHECK(attempts >= 2);
  CHECK(attempts <= 370);
  self.cluster.state().accounts().passwords.insert_or_assign("alice", "wrong");
  CHECK(self.run_until_received(1, 11s));
}

TEST_CASE("a client authenticates again once a password that changed during reauthentication is valid again") {
  guarded_fixture self(guarded(10s));
  REQUIRE(self.run_until_received(1));
  self.cluster.state().accounts().passwords.insert_or_assign("alice", "other");
  self.client.run_for(1min);
  self.client.log_in_with({.mechanism = "PLAIN", .username = "alice", .password = "other"});
  self.write("t", {"second"});
  CHECK(self.run_until_received(2, 15s));
}

/// How a commit ends that may take a minute, within five seconds.
std::optional<error> commit_soon(guarded_fixture& self) {
  self.client.post(client::event::commit_requested{7, {{{"t", 0}, {1, -1, {}}}}, self.client.now().steady + 1min});
  std::optional<error> result;
  (void)self.client.run_until(
      [&] {
        for (const auto& one : self.client.take(&client::actions::commits)) result = one.failure;
        return result.has_value();
      },
      5s);
  return result;
}

TEST_CASE("a commit fails at once if the credentials have never worked") {
  guarded_fixture self(guarded(), "wrong", {.group_id = "g"});
  CHECK(commit_soon(self) == client_errc::authentication_failed);
}

TEST_CASE("a commit waits for its deadline and names the rejection if the credentials have worked") {
  guarded_fixture self(guarded(10s), "sesame", {.group_id = "g"});
  REQUIRE(self.run_until_received(1));
  self.cluster.state().accounts().passwords.insert_or_assign("alice", "other");
  self.client.run_for(10s);
  REQUIRE_FALSE(commit_soon(self).has_value());
  self.client.run_for(56s);
  const error why = self.client.results().commits.at(0).failure;
  CHECK(why == client_errc::timed_out);
  CHECK_THAT(why.message(), Catch::Matchers::Contains("Invalid username or password"));
}

TEST_CASE("a revoked password causes about one login in ten seconds, and a new one is used without that pause") {
  guarded_fixture self(guarded(10s));
  REQUIRE(self.run_until_received(1));
  self.cluster.state().accounts().passwords.insert_or_assign("alice", "other");
  self.client.run_for(5min);
  const auto attempts = [&] { return self.requests(api_key::sasl_authenticate); };
  const std::size_t before = attempts();
  self.client.run_for(1h);
  CHECK(attempts() - before <= 370);
  self.write("t", {"second"});
  REQUIRE(self.client.run_until([&, last = attempts()] { return attempts() > last; }));
  self.client.run_for(500ms);
  self.client.log_in_with({.mechanism = "PLAIN", .username = "alice", .password = "other"});
  self.client.post(client::event::credentials_changed{});
  CHECK(self.run_until_received(2, 2500ms));
}

}  // namespace
}  // namespace kafka::test
