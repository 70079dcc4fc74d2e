// SPDX-License-Identifier: Apache-2.0
// The whole client and listeners with TLS and logins: what brokers refuse, and what the user is told of it.
#include <atomic>
#include <chrono>
#include <fstream>
#include <kafka/admin.hpp>
#include <kafka/consumer.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>
#include <mutex>

#include "support/catch.hpp"
#include "support/scratch_file.hpp"

namespace kafka {
namespace {

using namespace std::chrono_literals;

/// Half of api_timeout and max_block, which a client with wrong settings must not wait for.
constexpr auto soon = 30s;

fake_cluster start(fake_security security) {
  if (security.users.empty()) security.users = {{"alice", "sesame"}, {"b,o=b", "\xEF\xAC\x81 , = \" \\"}};
  return fake_cluster({.nodes = 2, .security = std::move(security)});
}

security_config login(const std::string& mechanism, const std::string& user = "alice",
                      const secret& password = "sesame") {
  security_config out;
  out.protocol = security_protocol::sasl_plaintext;
  out.mechanism = mechanism;
  out.username = user;
  out.password = password;
  return out;
}

security_config tls(const fake_cluster& cluster) {
  security_config out;
  out.protocol = security_protocol::ssl;
  out.ca_pem = cluster.ca_pem();
  return out;
}

connection_config over(const security_config& security) {
  connection_config out;
  out.security = security;
  return out;
}

/// How a first call ends.
error try_it(const fake_cluster& cluster, const security_config& security, std::chrono::seconds timeout = 60s) {
  admin client(
      {.bootstrap_servers = cluster.bootstrap_servers(), .connection = over(security), .api_timeout = timeout});
  error failure;
  (void)client.list_topics(false, failure);
  return failure;
}

void check_refusal(const fake_cluster& cluster, const security_config& security,
                   const std::vector<std::string>& words) {
  const auto begin = std::chrono::steady_clock::now();
  const error why = try_it(cluster, security);
  CHECK(std::chrono::steady_clock::now() - begin < soon);
  CHECK(why == client_errc::authentication_failed);
  for (const std::string& word : words) CHECK_THAT(why.message(), Catch::Matchers::Contains(word));
  CHECK_THAT(why.message(), !Catch::Matchers::Contains("open-sesame"));
}

TEST_CASE("records are produced and consumed over TLS and with each SASL mechanism") {
  for (const char* mechanism : {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"}) {
    for (const auto& [user, password] :
         std::map<std::string, secret>{{"alice", "sesame"}, {"b,o=b", "\xEF\xAC\x81 , = \" \\"}}) {
      fake_cluster cluster = start({.protocol = security_protocol::sasl_ssl});
      cluster.create_topic("t");
      security_config security = login(mechanism, user, password);
      security.protocol = security_protocol::sasl_ssl;
      security.ca_pem = cluster.ca_pem();
      producer out({.bootstrap_servers = cluster.bootstrap_servers(), .connection = over(security)});
      CHECK(out.send({.topic = "t", .value = std::string(900'000, 'v')}).offset == 0);
      consumer_config reading{.bootstrap_servers = cluster.bootstrap_servers(), .connection = over(security)};
      consumer in(reading);
      in.assign({{"t", 0, position::oldest()}});
      const records got = in.poll(30s);
      REQUIRE(got.size() == 1);
      CHECK((*got.begin()).value().size() == 900'000);
    }
  }
}

TEST_CASE("an authentication failure is reported with the user name and the reason") {
  const fake_cluster cluster = start({.protocol = security_protocol::sasl_plaintext});
  check_refusal(cluster, login("PLAIN", "alice", "open-sesame"), {"alice", "PLAIN", "Invalid username or password"});
  check_refusal(cluster, login("SCRAM-SHA-512", "nobody", "open-sesame"), {"nobody", "SCRAM-SHA-512"});
}

TEST_CASE("with a latency, a login over TLS succeeds, and a rejection arrives before the connection closes") {
  fake_cluster cluster = start({.protocol = security_protocol::sasl_ssl});
  cluster.set_latency(20ms, 30ms);
  security_config security = login("PLAIN");
  security.protocol = security_protocol::sasl_ssl;
  security.ca_pem = cluster.ca_pem();
  CHECK_FALSE(try_it(cluster, security));
  security.password = "open-sesame";
  check_refusal(cluster, security, {"Invalid username or password"});
}

TEST_CASE("an authentication failure promptly fails a transactional producer's first call and its next one") {
  const fake_cluster cluster = start({.protocol = security_protocol::sasl_plaintext});
  producer_config config{.bootstrap_servers = cluster.bootstrap_servers(), .transactional_id = "t"};
  config.connection = over(login("PLAIN", "alice", "open-sesame"));
  producer sender(config);
  const auto begin = std::chrono::steady_clock::now();
  for (int call = 0; call != 2; ++call) {
    error failure;
    sender.init_transactions(failure);
    CHECK(failure == client_errc::authentication_failed);
  }
  CHECK(std::chrono::steady_clock::now() - begin < soon);
}

TEST_CASE("an unsupported SASL mechanism is reported with the enabled mechanisms") {
  const fake_cluster cluster =
      start({.protocol = security_protocol::sasl_plaintext, .mechanisms = {"SCRAM-SHA-256", "OAUTHBEARER"}});
  check_refusal(cluster, login("PLAIN"), {"PLAIN", "SCRAM-SHA-256", "OAUTHBEARER"});
}

TEST_CASE("SASL authentication against a listener without SASL fails") {
  check_refusal(fake_cluster(), login("PLAIN"), {"this listener does not use SASL"});
}

TEST_CASE("a client without SASL settings gets an error stating that the listener requires authentication") {
  check_refusal(start({.protocol = security_protocol::sasl_plaintext}), {}, {"requires SASL authentication"});
}

TEST_CASE("a rejected token is reported with the broker's reason") {
  const fake_cluster cluster = start({.protocol = security_protocol::sasl_plaintext,
                                      .check_token = [](std::string_view token, const auto& extensions) {
                                        return token == "good" && extensions.contains("logicalCluster") ? "eve" : "";
                                      }});
  const auto with_token = [](const char* text) {
    security_config out = login("OAUTHBEARER", "", "");
    out.token_provider = [text](const token_request&, const token_answer& answer) {
      answer({}, {.value = text,
                  .expires = std::chrono::system_clock::now() + 1h,
                  .extensions = {{"logicalCluster", "lkc-1"}}});
    };
    return out;
  };
  CHECK_FALSE(try_it(cluster, with_token("good")));
  check_refusal(cluster, with_token("open-sesame"), {"invalid_token"});
}

TEST_CASE("a token file is read again for each authentication") {
  std::mutex mutex;
  std::vector<std::string> shown;
  fake_cluster cluster = start({.protocol = security_protocol::sasl_plaintext,
                                .check_token = [&](std::string_view token, const auto&) -> std::string {
                                  const std::lock_guard lock(mutex);
                                  shown.emplace_back(token);
                                  return "eve";
                                }});
  const scratch_file file("first\n");
  security_config security = login("OAUTHBEARER", "", "");
  security.token_endpoint_url = "file://" + file.path();
  admin client({.bootstrap_servers = cluster.bootstrap_servers(), .connection = over(security)});
  (void)client.list_topics();
  std::ofstream(file.path()) << "second\n";
  cluster.drop_connections(1);
  cluster.drop_connections(2);
  (void)client.list_topics();
  const std::lock_guard lock(mutex);
  CHECK(shown.front() == "first");
  CHECK(shown.back() == "second");
}

TEST_CASE("an invalid server certificate is rejected with the specific reason") {
  fake_cluster cluster = start({.protocol = security_protocol::ssl});
  CHECK_FALSE(try_it(cluster, tls(cluster)));
  for (const auto& [kind, word] :
       std::map<fake_certificate, std::string>{{fake_certificate::expired, "expired"},
                                               {fake_certificate::not_yet_valid, "not valid before"},
                                               {fake_certificate::other_host, "other.example"},
                                               {fake_certificate::foreign_ca, "ssl.truststore.location"},
                                               {fake_certificate::self_signed, "self-signed"}}) {
    cluster.renew_certificate(kind);
    check_refusal(cluster, tls(cluster), {word});
  }
  cluster.renew_certificate(fake_certificate::other_host);
  security_config lenient = tls(cluster);
  lenient.check_host_name = false;
  CHECK_FALSE(try_it(cluster, lenient));
  lenient.check_certificate = false;
  cluster.renew_certificate(fake_certificate::foreign_ca);
  CHECK_FALSE(try_it(cluster, lenient));
}

TEST_CASE("mutual TLS requires a valid client certificate") {
  for (const char* version : {"TLSv1.2", "TLSv1.3"}) {
    const fake_cluster cluster = start({.protocol = security_protocol::ssl, .client_auth = fake_client_auth::required});
    const auto showing = [&](fake_certificate kind) {
      security_config out = tls(cluster);
      out.tls_versions = version;
      const fake_client_certificate own = cluster.make_client_certificate("client", kind);
      out.certificate_pem = own.certificate_pem;
      out.key_pem = own.key_pem;
      return out;
    };
    CHECK_FALSE(try_it(cluster, showing(fake_certificate::valid)));
    CHECK_FALSE(try_it(cluster, showing(fake_certificate::with_intermediate)));
    check_refusal(cluster, showing(fake_certificate::foreign_ca), {"rejected our certificate"});
    check_refusal(cluster, showing(fake_certificate::expired), {"certificate"});
    security_config without = tls(cluster);
    without.tls_versions = version;
    check_refusal(cluster, without, {"certificate"});
  }
}

TEST_CASE("a SASL client whose certificate is from an unlisted CA connects without it where that is optional") {
  const fake_cluster cluster =
      start({.protocol = security_protocol::sasl_ssl, .client_auth = fake_client_auth::requested});
  security_config security = login("SCRAM-SHA-256");
  security.protocol = security_protocol::sasl_ssl;
  security.ca_pem = cluster.ca_pem();
  security.tls_versions = GENERATE(as<std::string>(), "TLSv1.2", "TLSv1.3");
  const auto showing = [&](fake_certificate kind) {
    const fake_client_certificate own = cluster.make_client_certificate("client", kind);
    security.certificate_pem = own.certificate_pem;
    security.key_pem = own.key_pem;
    return security;
  };
  std::atomic<bool> was_warned = false;
  admin_config config{.bootstrap_servers = cluster.bootstrap_servers(),
                      .connection = over(showing(fake_certificate::foreign_ca))};
  config.log = [&](log_level level, std::string_view line) {
    if (level == log_level::warning && line.find("without a client certificate") != std::string_view::npos)
      was_warned = true;
  };
  CHECK(admin(config).list_topics().empty());
  CHECK(was_warned);
  // The broker names this one's CA, so the certificate is meant for it.
  check_refusal(cluster, showing(fake_certificate::expired), {"rejected our certificate"});
}

TEST_CASE("a rejected certificate is reported if it is the client's only identity, or if the broker requires one") {
  const bool has_login = GENERATE(false, true);
  const security_protocol protocol = has_login ? security_protocol::sasl_ssl : security_protocol::ssl;
  const fake_cluster cluster = start(
      {.protocol = protocol, .client_auth = has_login ? fake_client_auth::required : fake_client_auth::requested});
  const fake_client_certificate own = cluster.make_client_certificate("client", fake_certificate::foreign_ca);
  security_config security = has_login ? login("PLAIN") : security_config();
  security.protocol = protocol;
  security.ca_pem = cluster.ca_pem();
  security.certificate_pem = own.certificate_pem;
  security.key_pem = own.key_pem;
  security.tls_versions = GENERATE(as<std::string>(), "TLSv1.2", "TLSv1.3");
  check_refusal(cluster, security, {"rejected our certificate"});
}

TEST_CASE("a TLS mismatch between client and broker is reported as such") {
  const fake_cluster secured = start({.protocol = security_protocol::ssl});
  const fake_cluster open;
  // A call may retry until its timeout, which on a busy machine can expire before the first attempt has failed.
  const auto reports = [](const fake_cluster& cluster, const security_config& security, const std::string& word) {
    const auto names_it = [&](auto timeout) {
      return try_it(cluster, security, timeout).message().find(word) != std::string::npos;
    };
    return names_it(1s) || names_it(30s);
  };
  CHECK(reports(secured, {}, "TLS"));
  CHECK(reports(open, tls(secured), "plain"));
}

TEST_CASE("a SASL session is reauthenticated on the same connection while records keep flowing", "[real_time]") {
  fake_cluster cluster = start({.protocol = security_protocol::sasl_plaintext, .session_lifetime = 1100ms});
  cluster.create_topic("t");
  producer out({.bootstrap_servers = cluster.bootstrap_servers(), .connection = over(login("SCRAM-SHA-256"))});
  const auto is_renewed = [&] {
    std::map<std::uint64_t, int> handshakes;
    for (const recorded_request& one : cluster.requests()) {
      if (one.key == api_key::sasl_handshake && ++handshakes[one.connection] > 1) return true;
    }
    return false;
  };
  const auto patience = std::chrono::steady_clock::now() + 30s;
  std::int64_t sent = 0;
  while (!is_renewed() && std::chrono::steady_clock::now() < patience) {
    REQUIRE(out.send({.topic = "t", .value = "v"}).offset == sent++);
  }
  CHECK(is_renewed());
  CHECK(out.send({.topic = "t", .value = "v"}).offset == sent);
}

}  // namespace
}  // namespace kafka
