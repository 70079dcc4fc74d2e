// SPDX-License-Identifier: Apache-2.0
// What a connection does about logins: the first, the ones that renew it, and those that are refused.
#include <chrono>
#include <string>
#include <utility>
#include <vector>

#include "net/session.hpp"
#include "protocol/messages/sasl.hpp"
#include "support/catch.hpp"
#include "unit/net/net_support.hpp"

namespace kafka::net_test {
namespace {

using namespace std::chrono_literals;
using net::session;

net::login_attempt login_of(const std::string& user, double renew_at = 0.9) {
  net::login_attempt out;
  out.mechanism = "PLAIN";
  out.renew_at = renew_at;
  REQUIRE_FALSE(
      net::make_login({.mechanism = "PLAIN", .username = user, .password = "hidden-word-1"}, "", out.machine));
  return out;
}

/// A broker that wants logins, and what it heard.
class guarded : public conversation {
 public:
  using conversation::conversation;

  /// Answers ApiVersions, with SaslAuthenticate among them.
  void say_versions() {
    protocol::api_versions_response versions = spoken();
    versions.api_keys.push_back(speaks(17, 0, 1));
    versions.api_keys.push_back(speaks(36, 0, 2));
    receive(answer(next().correlation_id, encoded(versions, 4)));
  }
  void say_mechanism(std::int16_t code = 0, std::vector<std::string> offered = {"PLAIN"}) {
    const heard asked = next();
    CHECK(asked.key == api_key::sasl_handshake);
    CHECK(asked.version == 1);
    receive(answer(asked.correlation_id, encoded(protocol::sasl_handshake_response{code, std::move(offered)}, 1)));
  }
  void say_login(std::chrono::milliseconds lifetime = 0ms, std::int16_t code = 0, const std::string& text = "") {
    const heard asked = next();
    CHECK(asked.key == api_key::sasl_authenticate);
    sent_login = asked.body;
    protocol::sasl_authenticate_response response;
    response.error_code = code;
    response.error_message = text;
    response.session_lifetime_ms = lifetime.count();
    receive(answer(asked.correlation_id, encoded(response, 2), 1));
  }
  void log_in(std::chrono::milliseconds lifetime) {
    session.opened(now, login_of("alice"));
    say_versions();
    say_mechanism();
    say_login(lifetime);
    REQUIRE(std::holds_alternative<net::event::ready>(event()));
  }
  /// The next request that the client sent; there must be one.
  heard next() {
    for (heard& one : written()) unread.push_back(std::move(one));
    REQUIRE_FALSE(unread.empty());
    heard out = std::move(unread.front());
    unread.erase(unread.begin());
    return out;
  }

  std::string sent_login;
  std::vector<heard> unread;
};

TEST_CASE("a connection is ready once authentication has succeeded") {
  guarded with;
  with.session.opened(with.now, login_of("alice"));
  with.say_versions();
  CHECK(with.events().empty());
  with.say_mechanism();
  with.say_login();
  CHECK(with.sent_login.find(std::string("\0alice\0hidden-word-1", 20)) != std::string::npos);
  const auto event = with.event();
  REQUIRE(std::holds_alternative<net::event::ready>(event));
  with.session.send(fetch(1), with.now + 24h);
  // After such a rest the broker must show that it still hears. It is not asked for another login.
  CHECK(with.next().key == api_key::api_versions);
}

TEST_CASE("a broker that has responded gets more time for authentication, which may query a slow directory") {
  net::session_options options;
  options.handshake_timeout = 2s;
  options.login_timeout = 10s;
  guarded with(options);
  with.session.opened(with.now, login_of("alice"));
  CHECK(with.session.deadline() == with.now + 2s);
  with.say_versions();
  with.say_mechanism();
  (void)with.next();
  CHECK(with.session.deadline() == with.now + 10s);
  with.session.tick(with.now + 10s);
  CHECK(with.closed() == client_errc::request_timed_out);
}

TEST_CASE("an authentication error has the user, mechanism and broker's message, but never the password") {
  guarded with;
  with.session.opened(with.now, login_of("alice"));
  with.say_versions();
  with.say_mechanism();
  with.say_login(0ms, 58, "Authentication failed: Invalid username or password");
  const auto event = with.event();
  const auto& end = std::get<net::event::closed>(event);
  CHECK(end.why == client_errc::authentication_failed);
  CHECK(end.refused == refusal::login);
  CHECK_FALSE(end.why.retriable());
  for (const char* part : {"b1:9092", "alice", "PLAIN", "Invalid username or password"}) {
    INFO(part);
    CHECK(end.why.message().find(part) != std::string::npos);
  }
  CHECK(end.why.message().find("hidden-word-1") == std::string::npos);
}

TEST_CASE("the error for an unsupported mechanism lists those that the broker supports") {
  guarded with;
  with.session.opened(with.now, login_of("alice"));
  with.say_versions();
  with.say_mechanism(33, {"SCRAM-SHA-256", "OAUTHBEARER"});
  const error why = std::get<net::event::closed>(with.event()).why;
  CHECK(why == client_errc::authentication_failed);
  CHECK(why.message().find("SCRAM-SHA-256, OAUTHBEARER") != std::string::npos);
}

TEST_CASE("a client configured for SASL sends no requests to a listener without SASL") {
  guarded with;
  with.session.opened(with.now, login_of("alice"));
  with.say_versions();
  with.say_mechanism(34, {});
  const error why = std::get<net::event::closed>(with.event()).why;
  CHECK(why == client_errc::authentication_failed);
  CHECK(why.message().find("security.protocol") != std::string::npos);
}

TEST_CASE("re-authentication follows in-flight requests on the same connection, while new requests wait") {
  guarded with;
  with.log_in(10s);
  with.session.send(fetch(1), with.now + 8s);
  const heard first = with.next();
  with.now += 9s;
  with.session.send(fetch(2), with.now);
  REQUIRE(std::holds_alternative<net::event::login_wanted>(with.event()));
  const heard second = with.next();  // the old login still counts
  with.session.log_in(login_of("alice"), with.now);
  with.session.send(fetch(3), with.now);
  with.session.send(fetch(4), with.now);
  CHECK(with.session.requests() == 5);
  with.receive(answer(first.correlation_id, "1") + answer(second.correlation_id, "2"));
  with.say_mechanism();
  CHECK(with.written().size() == 1);
  CHECK(with.events().size() == 2);
}

TEST_CASE("requests that waited for re-authentication are sent in order") {
  guarded with;
  with.log_in(10s);
  with.now += 11s;  // nobody used it, and it has ended: nothing but a login may go first
  for (const net::request_id id : {1U, 2U, 3U}) with.session.send(fetch(id, std::to_string(id)), with.now);
  REQUIRE(std::holds_alternative<net::event::login_wanted>(with.event()));
  CHECK(with.written().empty());
  with.session.log_in(login_of("alice"), with.now);
  with.say_mechanism();
  with.say_login(10s);
  for (const char* body : {"1", "2", "3"}) CHECK(with.next().body == body);
  with.session.send(fetch(4), with.now + 8s);
  CHECK(with.events().empty());
}

TEST_CASE("failed re-authentication closes the connection, and reports which requests were never sent") {
  guarded with;
  with.log_in(10s);
  with.session.send(fetch(1), with.now);
  (void)with.next();
  with.now += 11s;
  with.session.send(fetch(2), with.now);
  REQUIRE(std::holds_alternative<net::event::login_wanted>(with.event()));
  with.session.renewal_failed({client_errc::connect_failed, "no token"});
  const auto events = with.events();
  REQUIRE(events.size() == 3);
  CHECK(std::get<net::event::request_failed>(events[0]).outcome == write_outcome::unknown);
  CHECK(std::get<net::event::request_failed>(events[1]).outcome == write_outcome::not_written);
  const auto& end = std::get<net::event::closed>(events[2]);
  CHECK(end.why == client_errc::connection_lost);  // another connection will tell what is wrong
  CHECK(end.refused == refusal::none);
}

TEST_CASE("a request does not wait for authentication beyond its deadline") {
  guarded with;
  with.log_in(10s);
  with.now += 11s;
  with.session.send(fetch(1, "fetch", with.now + 1s), with.now);
  REQUIRE(std::holds_alternative<net::event::login_wanted>(with.event()));
  CHECK(with.session.deadline() <= with.now + 1s);
  with.session.tick(with.now + 1s);
  const auto event = with.event();
  const auto& failed = std::get<net::event::request_failed>(event);
  CHECK(failed.why == client_errc::request_timed_out);
  CHECK(failed.outcome == write_outcome::not_written);
}

TEST_CASE("a connection that closes at its first request is counted, but not as an authentication failure") {
  guarded with;
  with.memory.unheard = 1;
  with.session.opened(with.now);
  with.say_versions();
  REQUIRE(std::holds_alternative<net::event::ready>(with.event()));
  with.session.send(fetch(1), with.now);
  (void)with.written();
  with.session.lost({}, with.now);
  const auto end = std::get<net::event::closed>(with.events().back());
  CHECK(end.why == client_errc::connection_lost);
  CHECK(end.refused == refusal::none);
  CHECK(with.memory.unheard == 2);
}

TEST_CASE("after two connections close at their first request, the client checks whether the port requires SASL") {
  guarded with;
  with.memory.unheard = 2;
  with.session.opened(with.now);
  with.say_versions();
  SECTION("it names its mechanisms") {
    with.say_mechanism(static_cast<std::int16_t>(broker_errc::unsupported_sasl_mechanism), {"PLAIN", "GSSAPI"});
    const error why = with.closed();
    CHECK(why == client_errc::authentication_failed);
    CHECK(why.message().find("PLAIN, GSSAPI (security.protocol, sasl.mechanism)") != std::string::npos);
  }
  SECTION("it expects no login") {
    const broker_errc code = GENERATE(broker_errc::illegal_sasl_state, broker_errc::unsupported_sasl_mechanism);
    with.say_mechanism(static_cast<std::int16_t>(code), {});
    CHECK(with.session.is_ready());
    CHECK(with.memory.unheard == 0);
  }
  SECTION("it closes the connection") {
    with.session.lost({}, with.now);
    CHECK(with.closed() == client_errc::connection_lost);
    CHECK(with.memory.unheard == 0);
  }
}

TEST_CASE("a port that closes connections instead of responding with TLS is retried indefinitely") {
  net::handshake_memory memory;
  for (int attempt = 0; attempt != 10; ++attempt) {
    net::session one({.peer = "b1:9092"}, memory);
    one.opened(start);
    one.lost_early({client_errc::connection_lost, "probably a plaintext port"});
    net::connection_event event;
    REQUIRE(one.next(event));
    const auto& end = std::get<net::event::closed>(event);
    CHECK(end.why.retriable());
    CHECK(end.refused == refusal::none);
    CHECK(end.why.cause() == "b1:9092: probably a plaintext port");
  }
}

}  // namespace
}  // namespace kafka::net_test
