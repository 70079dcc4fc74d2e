// SPDX-License-Identifier: Apache-2.0
#include "fake/security/sasl_server.hpp"

#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "net/sasl/sasl.hpp"
#include "support/catch.hpp"
#include "support/skip.hpp"

using namespace kafka;
using namespace std::string_literals;
using fake::sasl_accounts;
using fake::sasl_server;
using fake::token_verdict;

namespace {

const sasl_accounts accounts{
    .passwords = {{"alice", "secret-1"}, {"a=b,c", " ,=\"'\xEF\xAC\x81"}},
    .judge =
        [](std::string_view token, const std::map<std::string, std::string>& extensions) {
          return token == "good.token" && extensions.size() < 2 ? token_verdict{.user = "bob"} : token_verdict{};
        },
};

/// The client's login and the server's, until one of them has an end.
sasl_server::step run_login(const net::credentials& who, bool is_again = false) {
  std::unique_ptr<net::sasl_login> client;
  REQUIRE_FALSE(net::make_login(who, "client-nonce", client));
  const auto server = fake::make_sasl_server(who.mechanism, accounts, "server-nonce", is_again);
  REQUIRE(server);
  secret message = client->start();
  for (int round = 0; round != 3; ++round) {
    sasl_server::step answer = server->received(message.reveal());
    if (answer.code != broker_errc::none) return answer;
    const auto step = client->answered(answer.bytes);
    INFO(step.failure.what());
    REQUIRE_FALSE(step.failure);
    REQUIRE(step.is_done == answer.is_done);
    if (answer.is_done) return answer;
    message = step.next;
  }
  FAIL("a login that never ends");
  return {};
}

net::credentials user(std::string mechanism, std::string name, std::string_view password) {
  return {.mechanism = std::move(mechanism),
          .username = std::move(name),
          .password = password,
          .salted = std::make_shared<net::salted_password>()};
}

net::credentials bearer(std::string_view token) {
  return {.mechanism = "OAUTHBEARER", .token = {.value = token, .extensions = {{"logicalCluster", "lkc-1"}}}};
}

}  // namespace

TEST_CASE("a user with the correct password authenticates, whatever characters the name and password contain") {
  const std::string mechanism = GENERATE("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512");
  if (net::check_mechanism(mechanism)) {
    CHECK_FALSE(fake::make_sasl_server(mechanism, accounts, "nonce"));
    return kafka::test::skip("SCRAM needs OpenSSL");
  }
  CAPTURE(mechanism);
  CHECK(run_login(user(mechanism, "alice", "secret-1")).user == "alice");
  CHECK(run_login(user(mechanism, "a=b,c", " ,=\"'\xEF\xAC\x81")).user == "a=b,c");
  const auto wrong = run_login(user(mechanism, "alice", "secret-2"));
  const auto unknown = run_login(user(mechanism, "nobody", "secret-1"));
  CHECK(wrong.code == broker_errc::sasl_authentication_failed);
  CHECK(unknown.code == broker_errc::sasl_authentication_failed);
  CHECK(wrong.text == unknown.text);
  CHECK(wrong.text ==
        (mechanism == "PLAIN"
             ? "Authentication failed: Invalid username or password"
             : "Authentication failed during authentication due to invalid credentials with SASL mechanism " +
                   mechanism));
}

TEST_CASE("a token is accepted or rejected by the validator, and a rejection is reported twice") {
  CHECK(run_login(bearer("good.token")).user == "bob");
  const auto refusal = run_login(bearer("bad.token"));
  CHECK(refusal.code == broker_errc::sasl_authentication_failed);
  CHECK(refusal.text == R"({"status":"invalid_token"})");
}

TEST_CASE("malformed SASL messages are rejected with Kafka's error texts") {
  const auto answer = [](std::string_view mechanism, std::string_view bytes) {
    return fake::make_sasl_server(mechanism, accounts, "nonce", true)->received(bytes).text;
  };
  CHECK(answer("PLAIN", "alice") == "Invalid SASL/PLAIN response: expected 3 tokens, got 1");
  CHECK(answer("PLAIN", "\0\0\0\0\0"s) == "Invalid SASL/PLAIN response: expected 3 tokens, got 4");
  CHECK(answer("PLAIN", "\0\0p"s) == "Authentication failed: username not specified");
  CHECK(answer("PLAIN", "\0alice\0"s) == "Authentication failed: password not specified");
  CHECK(answer("PLAIN", "bob\0alice\0secret-1"s) ==
        "Authentication failed: Client requested an authorization id that is different from username");
  const std::string general =
      "Authentication failed during re-authentication due to invalid credentials with SASL mechanism ";
  CHECK(answer("OAUTHBEARER", "n,,auth=Bearer good.token") == general + "OAUTHBEARER");
  CHECK(answer("OAUTHBEARER", "\x01") == general + "OAUTHBEARER");
  CHECK_FALSE(fake::make_sasl_server("GSSAPI", accounts, "nonce"));
  if (net::check_mechanism("SCRAM-SHA-256")) return kafka::test::skip("SCRAM needs OpenSSL");
  for (const char* bytes : {"", "y,,n=alice,r=x", "n,,n=alice", "n,,n=,r=x", "n,,n=al=ice,r=x", "n,,n=\xC3\xA9,r=x"}) {
    CHECK(answer("SCRAM-SHA-256", bytes) == general + "SCRAM-SHA-256");
  }
}
