// SPDX-License-Identifier: Apache-2.0
#include "fake/security/login.hpp"

#include <memory>
#include <string_view>

#include "net/sasl/sasl.hpp"
#include "support/skip.hpp"
#include "unit/fake/script.hpp"

namespace kafka::fake {
namespace {

using protocol::sasl_authenticate_request;
using protocol::sasl_authenticate_response;
using protocol::sasl_handshake_request;
using protocol::sasl_handshake_response;

constexpr auto refusal_delay = 100ms;

fake_cluster_options with_users(std::chrono::milliseconds session_lifetime = 0ms) {
  fake_cluster_options options;
  options.security.protocol = security_protocol::sasl_plaintext;
  options.security.users = {{"alice", "sesame"}, {"bob", "tea"}};
  options.security.session_lifetime = session_lifetime;
  return options;
}

sasl_handshake_request mechanism(const std::string& name) {
  return {.mechanism = name};
}

sasl_authenticate_request plain(const std::string& user, const std::string& password) {
  sasl_authenticate_request out;
  out.auth_bytes = shared_bytes::copy_of('\0' + user + '\0' + password);
  return out;
}

sasl_authenticate_response log_in(script& cluster, connection_id client, const std::string& user = "alice",
                                  const std::string& password = "sesame") {
  CHECK(cluster.ask(client, mechanism("PLAIN")).error_code == 0);
  cluster.send(client, plain(user, password));
  cluster.pass(refusal_delay);
  return cluster.take<sasl_authenticate_response>(client);
}

TEST_CASE("a SASL client gets the versions, then the mechanisms, and is served after authenticating") {
  script cluster(with_users());
  const auto client = cluster.connect();
  const auto versions = cluster.ask(
      client, protocol::api_versions_request{.client_software_name = "test", .client_software_version = "1"});
  CHECK(std::any_of(versions.api_keys.begin(), versions.api_keys.end(),
                    [](const auto& one) { return one.api_key == 36; }));
  const auto shaken = cluster.ask(client, mechanism("PLAIN"));
  CHECK(shaken.mechanisms == cluster.core.state().security().mechanisms);
  const auto answer = cluster.ask(client, plain("alice", "sesame"));
  CHECK(answer.error_code == 0);
  CHECK(answer.session_lifetime_ms == 0);
  CHECK(cluster.ask(client, protocol::metadata_request{}).brokers.size() == 1);
  CHECK(cluster.core.state().login_count() == 1);
}

TEST_CASE("a request before authentication closes the connection without a response") {
  script cluster(with_users());
  const auto hasty = cluster.connect();
  cluster.send(hasty, protocol::metadata_request{});
  CHECK(cluster.is_closed(hasty));
  CHECK(cluster.answers(hasty) == 0);

  const auto curious = cluster.connect();
  const protocol::api_versions_request question{.client_software_name = "test", .client_software_version = "1"};
  (void)cluster.ask(curious, question);
  cluster.send(curious, question);
  CHECK(cluster.is_closed(curious));
  CHECK(cluster.answers(curious) == 0);
}

TEST_CASE("a wrong password and an unknown user get the same delayed error, and the connection closes") {
  script cluster(with_users());
  std::vector<std::string> texts;
  for (const char* user : {"alice", "nobody"}) {
    const auto client = cluster.connect();
    (void)cluster.ask(client, mechanism("PLAIN"));
    cluster.send(client, plain(user, "wrong"));
    cluster.pass(refusal_delay - 1ms);
    CHECK(cluster.answers(client) == 0);
    CHECK_FALSE(cluster.is_closed(client));
    cluster.pass(1ms);
    const auto answer = cluster.take<sasl_authenticate_response>(client);
    CHECK(code_of(answer.error_code) == broker_errc::sasl_authentication_failed);
    CHECK(cluster.is_closed(client));
    texts.push_back(answer.error_message.value_or(""));
  }
  CHECK(texts[0] == "Authentication failed: Invalid username or password");
  CHECK(texts[1] == texts[0]);
  CHECK(cluster.core.state().login_count() == 0);
}

TEST_CASE("the response to a disabled mechanism lists the enabled mechanisms") {
  auto options = with_users();
  options.security.mechanisms = {"OAUTHBEARER"};
  script cluster(options);
  const auto client = cluster.connect();
  cluster.send(client, mechanism("PLAIN"));
  CHECK(cluster.answers(client) == 0);
  cluster.pass(refusal_delay);
  const auto answer = cluster.take<sasl_handshake_response>(client);
  CHECK(code_of(answer.error_code) == broker_errc::unsupported_sasl_mechanism);
  CHECK(answer.mechanisms == options.security.mechanisms);
  CHECK(cluster.is_closed(client));
}

TEST_CASE("a listener without SASL rejects a handshake and keeps serving requests") {
  script cluster;
  const auto client = cluster.connect();
  CHECK(code_of(cluster.ask(client, mechanism("PLAIN")).error_code) == broker_errc::illegal_sasl_state);
  CHECK(code_of(cluster.ask(client, plain("alice", "sesame")).error_code) == broker_errc::illegal_sasl_state);
  CHECK(cluster.ask(client, protocol::metadata_request{}).brokers.size() == 1);
}

TEST_CASE("a request during authentication gets an error, and the connection closes") {
  script cluster(with_users());
  const auto client = cluster.connect();
  (void)cluster.ask(client, mechanism("PLAIN"));
  cluster.send(client, protocol::find_coordinator_request{.coordinator_keys = {"group"}});
  cluster.pass(refusal_delay);
  const auto answer = cluster.take<protocol::find_coordinator_response>(client);
  CHECK(code_of(answer.coordinators.at(0).error_code) == broker_errc::illegal_sasl_state);
  CHECK(cluster.is_closed(client));
}

TEST_CASE("requests before authentication are limited to 512 KiB") {
  script cluster(with_users());
  const auto client = cluster.connect();
  (void)cluster.ask(client, mechanism("PLAIN"));
  cluster.send(client, plain("alice", std::string(login::frame_bytes_max, 'x')));
  cluster.pass(refusal_delay);
  CHECK(cluster.answers(client) == 0);
  CHECK(cluster.is_closed(client));
}

TEST_CASE("a session that was not renewed in time ends with the next request") {
  script cluster(with_users(10s));
  const auto client = cluster.connect();
  CHECK(log_in(cluster, client).session_lifetime_ms == 10'000);
  cluster.pass(9s);
  (void)cluster.ask(client, protocol::metadata_request{});
  cluster.pass(2s);
  CHECK_FALSE(cluster.is_closed(client));
  cluster.send(client, protocol::metadata_request{});
  CHECK(cluster.is_closed(client));
  CHECK(cluster.answers(client) == 0);
}

TEST_CASE("a session may be renewed on its connection, even after it has expired") {
  script cluster(with_users(10s));
  const auto client = cluster.connect();
  (void)log_in(cluster, client);
  for (const auto pause : {5s, 15s}) {
    cluster.pass(pause);
    CHECK(log_in(cluster, client).session_lifetime_ms == 10'000);
    cluster.pass(9s);
    (void)cluster.ask(client, protocol::metadata_request{});
  }
  CHECK(cluster.core.state().login_count() == 3);
}

TEST_CASE("reauthentication requires the same principal and the same mechanism") {
  script cluster(with_users(10s));
  const auto other_user = cluster.connect();
  (void)log_in(cluster, other_user);
  const auto refused = log_in(cluster, other_user, "bob", "tea");
  CHECK(code_of(refused.error_code) == broker_errc::sasl_authentication_failed);
  CHECK(refused.error_message == "Cannot change principals during re-authentication from User.alice: User.bob");
  CHECK(cluster.is_closed(other_user));

  const auto other_mechanism = cluster.connect();
  (void)log_in(cluster, other_mechanism);
  CHECK(cluster.ask(other_mechanism, mechanism("OAUTHBEARER")).error_code == 0);
  cluster.send(other_mechanism, plain("alice", "sesame"));
  cluster.pass(refusal_delay);
  CHECK(cluster.answers(other_mechanism) == 0);
  CHECK(cluster.is_closed(other_mechanism));
}

TEST_CASE("a failure during reauthentication is reported as such") {
  script cluster(with_users(10s));
  const auto client = cluster.connect();
  (void)log_in(cluster, client);
  CHECK(code_of(log_in(cluster, client, "alice", "wrong").error_code) == broker_errc::sasl_authentication_failed);
  CHECK(cluster.is_closed(client));
}

TEST_CASE("a node that rejects logins for a while responds as to a wrong password, and serves those logged in") {
  script cluster(with_users());
  const auto earlier = cluster.connect();
  REQUIRE(log_in(cluster, earlier).error_code == 0);
  const sasl_authenticate_response wrong = log_in(cluster, cluster.connect(), "alice", "wrong");
  sasl_accounts& accounts = cluster.core.state().accounts();
  accounts.reject_until(never, 2);
  CHECK(log_in(cluster, cluster.connect()).error_code == 0);
  accounts.reject_until(cluster.now.steady + 1s, GENERATE(0, 1));
  const auto client = cluster.connect();
  const sasl_authenticate_response rejected = log_in(cluster, client);
  CHECK(code_of(rejected.error_code) == broker_errc::sasl_authentication_failed);
  CHECK(rejected.error_message == wrong.error_message);
  CHECK(cluster.is_closed(client));
  CHECK(cluster.ask(earlier, protocol::metadata_request{}).brokers.size() == 1);
  cluster.pass(1s);
  CHECK(log_in(cluster, cluster.connect()).error_code == 0);
}

TEST_CASE("reauthentication is rejected if sessions never expire, or twice within a second") {
  script for_ever(with_users());
  const auto client = for_ever.connect();
  (void)log_in(for_ever, client);
  CHECK(code_of(for_ever.ask(client, mechanism("PLAIN")).error_code) == broker_errc::illegal_sasl_state);
  (void)for_ever.ask(client, protocol::metadata_request{});

  script cluster(with_users(10s));
  const auto hasty = cluster.connect();
  (void)log_in(cluster, hasty);
  (void)log_in(cluster, hasty);
  CHECK(code_of(cluster.ask(hasty, mechanism("PLAIN")).error_code) == broker_errc::illegal_sasl_state);
  (void)cluster.ask(hasty, protocol::metadata_request{});
  cluster.pass(1s);
  CHECK(log_in(cluster, hasty).error_code == 0);
}

TEST_CASE("a handshake after a long poll gets its response after the poll, however late") {
  script cluster(with_users(10s));
  const uuid id = cluster.create_topic("t");
  const auto client = cluster.connect();
  (void)log_in(cluster, client);
  cluster.send(client, fetch_of("t", id, 0, 20s), 18, 1);
  cluster.send(client, mechanism("PLAIN"), 1, 2);
  cluster.pass(19s);
  CHECK(cluster.answers(client) == 0);
  cluster.pass(1s);
  (void)cluster.take<protocol::fetch_response>(client, 18, 1);
  CHECK(cluster.take<sasl_handshake_response>(client, 1, 2).error_code == 0);
  CHECK(cluster.ask(client, plain("alice", "sesame")).error_code == 0);
  (void)cluster.ask(client, protocol::metadata_request{});
}

std::vector<std::byte> sized(std::string_view token) {
  std::vector<std::byte> out{std::byte{0}, std::byte{0}, std::byte{0}, static_cast<std::byte>(token.size())};
  for (const char one : token) out.push_back(static_cast<std::byte>(one));
  return out;
}

TEST_CASE("after a version 0 handshake, SASL tokens are exchanged without headers") {
  if (net::check_mechanism("SCRAM-SHA-256")) return kafka::test::skip("SCRAM needs OpenSSL");
  script cluster(with_users());
  const auto client = cluster.connect();
  (void)cluster.ask(client, mechanism("SCRAM-SHA-256"), 0);
  std::unique_ptr<net::sasl_login> login;
  const net::credentials alice{.mechanism = "SCRAM-SHA-256",
                               .username = "alice",
                               .password = "sesame",
                               .salted = std::make_shared<net::salted_password>()};
  REQUIRE_FALSE(net::make_login(alice, "nonce", login));
  net::sasl_login::step step{.next = login->start()};
  while (!step.is_done && !step.failure) {
    cluster.send_bytes(client, sized(step.next.reveal()));
    step = login->answered(cluster.take_bytes(client).text());
  }
  CHECK(step.is_done);
  (void)cluster.ask(client, protocol::metadata_request{});

  const auto refused = cluster.connect();
  (void)cluster.ask(refused, mechanism("PLAIN"), 0);
  cluster.send_bytes(refused, sized("\0alice\0wrong"s));
  cluster.pass(refusal_delay);
  CHECK(cluster.answers(refused) == 0);
  CHECK(cluster.is_closed(refused));
}

TEST_CASE("a changed password or session lifetime applies to the next authentication") {
  script cluster(with_users());
  const auto old = cluster.connect();
  (void)log_in(cluster, old);
  cluster.core.state().accounts().passwords.insert_or_assign("alice", "other");
  cluster.core.state().security().session_lifetime = 5s;
  (void)cluster.ask(old, protocol::metadata_request{});
  CHECK(log_in(cluster, cluster.connect()).error_code == 58);
  CHECK(log_in(cluster, cluster.connect(), "alice", "other").session_lifetime_ms == 5000);
}

TEST_CASE("ACLs apply to the authenticated user") {
  auto options = with_users();
  options.broker_configs = {{"authorizer.class.name", "StandardAuthorizer"}, {"super.users", "User:bob"}};
  script cluster(options);
  (void)cluster.create_topic("t");
  const auto seen_by = [&](const std::string& user, const std::string& password) {
    const auto client = cluster.connect();
    (void)log_in(cluster, client, user, password);
    return cluster.ask(client, protocol::metadata_request{.topics = std::nullopt}).topics.size();
  };
  CHECK(seen_by("alice", "sesame") == 0);
  CHECK(seen_by("bob", "tea") == 1);
  cluster.core.state().access().add(
      {resource_type::topic, "t", acl_pattern::literal, "User:alice", "*", acl_operation::read, acl_permission::allow});
  CHECK(seen_by("alice", "sesame") == 1);
}

TEST_CASE("the client certificate determines the principal when SASL is not used") {
  script cluster({.broker_configs = {{"authorizer.class.name", "StandardAuthorizer"}, {"super.users", "User:CN=bob"}}});
  (void)cluster.create_topic("t");
  const auto client = cluster.connect();
  CHECK(cluster.ask(client, protocol::metadata_request{.topics = std::nullopt}).topics.empty());
  cluster.core.identify(client, "User:CN=bob");
  CHECK(cluster.ask(client, protocol::metadata_request{.topics = std::nullopt}).topics.size() == 1);
}

}  // namespace
}  // namespace kafka::fake
