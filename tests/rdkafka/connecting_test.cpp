// SPDX-License-Identifier: Apache-2.0
// Sockets, names, certificates and logins.
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>

#include "administering.hpp"
#include "base/syntax/base64.hpp"
#include "support/scratch_file.hpp"
#include "support/scratch_folder.hpp"
#include "support/skip.hpp"
#include "support/system.hpp"

namespace kafka::rdkafka_tests {
namespace {

/// The opaque of a client whose callbacks make its connections. Every name is the loopback address.
struct socket_maker {
  rd_kafka_conf_t* conf(const properties& all) {
    rd_kafka_conf_t* const out = conf_of(all);
    rd_kafka_conf_set_opaque(out, this);
    rd_kafka_conf_set_resolve_cb(out,
                                 [](const char* host, const char* port, const addrinfo*, addrinfo** found, void* self) {
                                   if (!host) return freeaddrinfo(*found), 0;
                                   static_cast<socket_maker*>(self)->on_lookup(host);
                                   addrinfo hints{};
                                   hints.ai_socktype = SOCK_STREAM;
                                   return getaddrinfo("127.0.0.1", port, &hints, found);
                                 });
    rd_kafka_conf_set_socket_cb(out, [](int family, int type, int protocol, void* self) {
      ++static_cast<socket_maker*>(self)->opened;
      return ::socket(family, type, protocol);
    });
    rd_kafka_conf_set_connect_cb(out, [](int socket, const sockaddr* address, int size, const char*, void* self) {
      socklen_t length = sizeof(int);
      int keeps_alive = 0;
      int has_no_delay = 0;
      ::getsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &keeps_alive, &length);
      ::getsockopt(socket, IPPROTO_TCP, TCP_NODELAY, &has_no_delay, &length);
      static_cast<socket_maker*>(self)->options_on = (keeps_alive != 0 ? 1 : 0) + (has_no_delay != 0 ? 1 : 0);
      return ::connect(socket, address, static_cast<socklen_t>(size)) == 0 || errno == EINPROGRESS ? 0 : errno;
    });
    rd_kafka_conf_set_closesocket_cb(out, [](int socket, void* self) {
      ++static_cast<socket_maker*>(self)->closed;
      return ::close(socket);
    });
    return out;
  }

  std::function<void(const std::string& host)> on_lookup = [](const std::string&) {};
  std::atomic<int> opened{0};
  std::atomic<int> closed{0};
  std::atomic<int> options_on{-1};
};

TEST_CASE("callbacks resolve names and open, connect and close sockets, which have the options of the settings",
          "[real_time]") {
  const std::string is_on = GENERATE("true", "false");
  const fake_cluster brokers;
  socket_maker maker;
  auto client = make_client(RD_KAFKA_PRODUCER,
                            maker.conf({{"bootstrap.servers", "broker.invalid:" + std::to_string(brokers.port(1))},
                                        {"socket.keepalive.enable", is_on},
                                        {"socket.nagle.disable", is_on}}));
  REQUIRE(reach(client.get()) == no_error);
  client.reset();
  CHECK(maker.options_on == (is_on == "true" ? 2 : 0));
  CHECK(maker.opened > 0);
  CHECK(maker.closed == maker.opened);
}

TEST_CASE("the address of a name is kept for broker.address.ttl", "[real_time]") {
  const std::string lifetime = GENERATE("0", "3600000");
  fake_cluster brokers;
  brokers.stop_node(1);
  socket_maker maker;
  std::atomic<int> lookups{0};
  maker.on_lookup = [&](const std::string&) { ++lookups; };
  const auto client = make_client(RD_KAFKA_PRODUCER, maker.conf({{"bootstrap.servers", brokers.bootstrap_servers()},
                                                                 {"broker.address.ttl", lifetime},
                                                                 {"reconnect.backoff.ms", "1"},
                                                                 {"log_level", "0"}}));
  REQUIRE(wait_until([&] { return maker.opened >= 3; }));
  CHECK((lifetime == "0" ? lookups >= 3 : lookups == 1));
}

TEST_CASE("a resolve callback that waits does not hold up another lookup", "[real_time]") {
  const fake_cluster brokers;
  socket_maker maker;
  std::atomic<int> begun{0};
  std::atomic<bool> was_alone{false};
  maker.on_lookup = [&](const std::string&) {
    ++begun;
    if (!wait_until([&] { return begun > 1; })) was_alone = true;
  };
  const auto client = make_client(RD_KAFKA_PRODUCER, maker.conf({{"bootstrap.servers", brokers.bootstrap_servers()}}));
  CHECK(reach(client.get()) == no_error);  // over a connection of its own
  CHECK(!was_alone);
}

TEST_CASE("with client.dns.lookup, a bootstrap server is replaced by the canonical name of its address",
          "[real_time]") {
  const fake_cluster brokers;
  socket_maker maker;
  std::atomic<int> of_alias{0};
  maker.on_lookup = [&](const std::string& host) { of_alias += host == "alias.invalid" ? 1 : 0; };
  const auto client = make_client(RD_KAFKA_PRODUCER,
                                  maker.conf({{"bootstrap.servers", "alias.invalid:" + std::to_string(brokers.port(1))},
                                              {"client.dns.lookup", "resolve_canonical_bootstrap_servers_only"},
                                              {"broker.address.ttl", "0"}}));
  CHECK(of_alias == 1);
  REQUIRE(reach(client.get()) == no_error);
  CHECK(of_alias == 1);
}

#if KAFKA_WITH_TLS
TEST_CASE("certificate and key files may be removed once the client is created") {
  const fake_cluster brokers(
      {.security = {.protocol = security_protocol::ssl, .client_auth = fake_client_auth::required}});
  const fake_client_certificate own = brokers.make_client_certificate();
  owned<rd_kafka_t> client;
  {
    const scratch_file authority(brokers.ca_pem());
    const scratch_file certificate(own.certificate_pem);
    const scratch_file key(own.key_pem.reveal());
    client = make_client(GENERATE(RD_KAFKA_PRODUCER, RD_KAFKA_CONSUMER),
                         conf_for(brokers, {{"security.protocol", "ssl"},
                                            {"ssl.ca.location", authority.path()},
                                            {"ssl.certificate.location", certificate.path()},
                                            {"ssl.key.location", key.path()}}));
  }
  CHECK(reach(client.get()) == no_error);
}

TEST_CASE("a key that is given as text wins over the one in a file") {
  const fake_cluster brokers(
      {.security = {.protocol = security_protocol::ssl, .client_auth = fake_client_auth::required}});
  const fake_client_certificate own = brokers.make_client_certificate();
  const scratch_file other(brokers.make_client_certificate("other", fake_certificate::foreign_ca).key_pem.reveal());
  const auto client =
      make_client(RD_KAFKA_PRODUCER, conf_for(brokers, {{"security.protocol", "ssl"},
                                                        {"ssl.ca.pem", brokers.ca_pem()},
                                                        {"ssl.certificate.pem", own.certificate_pem},
                                                        {"ssl.key.pem", std::string(own.key_pem.reveal())},
                                                        {"ssl.key.location", other.path()}}));
  CHECK(reach(client.get()) == no_error);
}

TEST_CASE("a client with an empty CA directory is created, and trusts no broker unless its callback does") {
  const fake_cluster brokers({.security = {.protocol = security_protocol::ssl}});
  const scratch_folder folder;
  rd_kafka_conf_t* const conf = conf_for(brokers, {{"security.protocol", "ssl"}, {"ssl.ca.location", folder.path()}});
  const auto doubting = make_client(RD_KAFKA_PRODUCER, rd_kafka_conf_dup(conf));
  REQUIRE(rd_kafka_conf_set_ssl_cert_verify_cb(conf, [](rd_kafka_t*, const char*, std::int32_t, int* finding, int,
                                                        const char*, std::size_t, char*, std::size_t, void*) {
            *finding = 0;
            return 1;
          }) == RD_KAFKA_CONF_OK);
  const auto trusting = make_client(RD_KAFKA_PRODUCER, conf);
  CHECK(reach(trusting.get()) == no_error);
  CHECK(reach(doubting.get(), 300) != no_error);
}

/// The certificate as `openssl x509 -trustout` writes it, with one use that is trusted or rejected.
std::string with_trust_setting(const std::string& pem, bool is_trusted, char use) {
  const std::size_t body = pem.find('\n');
  std::string letters = pem.substr(body, pem.find("-----END") - body);
  std::erase(letters, '\n');
  const std::string settings =
      std::string("\x30\x0c") + (is_trusted ? '\x30' : '\xa0') + "\x0a\x06\x08\x2b\x06\x01\x05\x05\x07\x03" + use;
  std::string out = "-----BEGIN TRUSTED CERTIFICATE-----";
  append_base64(out, decode_base64(letters).value() + settings);
  return out + "-----END TRUSTED CERTIFICATE-----";
}

TEST_CASE("a CA in the form TRUSTED CERTIFICATE is trusted only if its settings allow server authentication") {
  constexpr char servers = 1;
  constexpr char mail = 4;
  const fake_cluster brokers({.security = {.protocol = security_protocol::ssl}});
  const std::string source = GENERATE("ssl.ca.location", "ssl.ca.pem", "ssl_ca");
  const bool is_trusted = GENERATE(true, false);
  const char use = GENERATE_COPY(servers, mail);
  CAPTURE(source, is_trusted, int{use});
  const std::string pem = with_trust_setting(brokers.ca_pem(), is_trusted, use);
  const scratch_file file(pem);
  properties settings{{"security.protocol", "ssl"}};
  if (source != "ssl_ca") settings.emplace_back(source, source == "ssl.ca.pem" ? pem : std::string(file.path()));
  rd_kafka_conf_t* const conf = conf_for(brokers, settings);
  rd_kafka_conf_set_events(conf, RD_KAFKA_EVENT_ERROR);
  if (source == "ssl_ca") {
    REQUIRE(rd_kafka_conf_set_ssl_cert(conf, RD_KAFKA_CERT_CA, RD_KAFKA_CERT_ENC_PEM, pem.data(), pem.size(), nullptr,
                                       0) == RD_KAFKA_CONF_OK);
  }
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  if (is_trusted == (use == servers)) {
    CHECK(reach(client.get()) == no_error);
    return;
  }
  const owned<rd_kafka_queue_t> errors(rd_kafka_queue_get_main(client.get()));
  const owned<rd_kafka_event_t> event(rd_kafka_queue_poll(errors.get(), patient_ms));
  REQUIRE(event);
  CHECK(rd_kafka_event_error(event.get()) == RD_KAFKA_RESP_ERR__SSL);
  CHECK(text_or_null(rd_kafka_event_error_string(event.get())).find("certificate rejected") != std::string::npos);
}
#endif

TEST_CASE("a client authenticates with the most recently set credentials, and logs no password") {
  const fake_cluster brokers(
      {.security = {.protocol = security_protocol::sasl_plaintext, .users = {{"ann", "sesame"}}}});
  rd_kafka_conf_t* const conf = conf_for(brokers, {{"security.protocol", "sasl_plaintext"},
                                                   {"sasl.mechanism", "PLAIN"},
                                                   {"sasl.username", "ann"},
                                                   {"sasl.password", "sesame-of-old"},
                                                   {"debug", "all"}});
  std::atomic<int> leaks{0};
  rd_kafka_conf_set_opaque(conf, &leaks);
  rd_kafka_conf_set_log_cb(conf, [](const rd_kafka_t* of, int, const char*, const char* line) {
    if (std::string(line).find("sesame") != std::string::npos) ++*static_cast<std::atomic<int>*>(rd_kafka_opaque(of));
  });
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  CHECK(reach(client.get(), 300) != no_error);
  CHECK(code_taken(rd_kafka_sasl_set_credentials(client.get(), "ann", nullptr)) == invalid_arg);
  REQUIRE(!rd_kafka_sasl_set_credentials(client.get(), "ann", "sesame"));
  CHECK(wait_until([&] { return reach(client.get()) == no_error; }));
  CHECK(leaks == 0);
}

TEST_CASE("the first admin call does not log the warnings about settings again") {
  fake_cluster brokers;
  brokers.stop_node(1);
  // Not a loopback address by its looks, so the client warns. Without brokers, it requests no token.
  const std::string endpoint = "http://[::ffff:7f00:1]:" + std::to_string(brokers.port(1));
  rd_kafka_conf_t* const conf = conf_of({{"security.protocol", "sasl_plaintext"},
                                         {"sasl.mechanism", "OAUTHBEARER"},
                                         {"sasl.oauthbearer.method", "oidc"},
                                         {"sasl.oauthbearer.client.id", "urn:ann"},
                                         {"sasl.oauthbearer.client.secret", "sesame"},
                                         {"sasl.oauthbearer.token.endpoint.url", endpoint}});
  std::atomic<int> warnings{0};
  rd_kafka_conf_set_opaque(conf, &warnings);
  rd_kafka_conf_set_log_cb(conf, [](const rd_kafka_t* of, int, const char*, const char* line) {
    if (std::string(line).find("begins with http://") != std::string::npos)
      ++*static_cast<std::atomic<int>*>(rd_kafka_opaque(of));
  });
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  CHECK(reach(client.get(), 1) == RD_KAFKA_RESP_ERR__TRANSPORT);
  CHECK(warnings == 1);
}

TEST_CASE("without a keytab, the ticket cache must have the principal only if librdkafka's kinit would get it") {
  struct example {
    std::string principal;
    std::optional<std::string> command;
    bool is_required;
  };
  const example one = GENERATE(values<example>({{"alice", {}, true},
                                                {"alice", "true", false},
                                                {"kafkaclient", {}, false},
                                                {"kafkaclient", "kinit alice", false},
                                                {"kafkaclient", "kinit -k kafkaclient", true},
                                                {"kafkaclient", "kinit -k %{sasl.kerberos.principal}", true}}));
  CAPTURE(one.principal, one.command.value_or("the default"));
  // Without tickets or keys, no KDC is contacted, and the error names the principal that was required.
  const scratch_file realm("[libdefaults]\ndefault_realm = TEST.INVALID\ndns_lookup_kdc = false\n");
  const test::scoped_variable config("KRB5_CONFIG", std::string(realm.path()).c_str());
  const test::scoped_variable cache("KRB5CCNAME", "MEMORY:empty");
  const test::scoped_variable keys("KRB5_CLIENT_KTNAME", "MEMORY:empty");
  const fake_cluster brokers({.security = {.protocol = security_protocol::sasl_plaintext}});
  properties settings{{"security.protocol", "sasl_plaintext"}, {"sasl.kerberos.principal", one.principal}};
  if (one.command) settings.emplace_back("sasl.kerberos.kinit.cmd", *one.command);
  rd_kafka_conf_t* const conf = conf_for(brokers, settings);
  rd_kafka_conf_set_events(conf, RD_KAFKA_EVENT_ERROR);
  char why[512] = "";
  const owned<rd_kafka_t> client(rd_kafka_new(RD_KAFKA_PRODUCER, conf, why, sizeof why));
  if (!client) {
    rd_kafka_conf_destroy(conf);
    REQUIRE_THAT(why, Catch::Matchers::Contains("sasl.mechanism is GSSAPI, but"));
    return test::skip("the system has no GSS-API library");
  }
  const owned<rd_kafka_queue_t> errors(rd_kafka_queue_get_main(client.get()));
  const owned<rd_kafka_event_t> event(rd_kafka_queue_poll(errors.get(), patient_ms));
  REQUIRE(event);
  const std::string text = text_or_null(rd_kafka_event_error_string(event.get()));
  REQUIRE_THAT(text, Catch::Matchers::Contains("default ticket cache"));
  CHECK((text.find("principal " + one.principal) != std::string::npos) == one.is_required);
}

fake_cluster_options with_tokens() {
  return {.security = {.protocol = security_protocol::sasl_plaintext,
                       .check_token = [](std::string_view token, const auto& extensions) {
                         return token == "good" && extensions.contains("tenant") ? "ann" : "";
                       }}};
}

rd_kafka_conf_t* token_conf(const fake_cluster& brokers) {
  return conf_for(brokers, {{"security.protocol", "sasl_plaintext"},
                            {"sasl.mechanism", "OAUTHBEARER"},
                            {"sasl.oauthbearer.config", "good"}});
}

rd_kafka_resp_err_t give_token(rd_kafka_t* client, const char* token, std::int64_t expires_ms = 4'000'000'000'000) {
  const char* extensions[] = {"tenant", "one"};
  return rd_kafka_oauthbearer_set_token(client, token, expires_ms, "ann", extensions, 2, nullptr, 0);
}

TEST_CASE("the background thread calls the token callback of a client that never polls") {
  const fake_cluster brokers(with_tokens());
  rd_kafka_conf_t* const conf = token_conf(brokers);
  rd_kafka_conf_enable_sasl_queue(conf, 1);
  rd_kafka_conf_set_oauthbearer_token_refresh_cb(
      conf, [](rd_kafka_t* client, const char* config, void*) { give_token(client, config); });
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  REQUIRE(!rd_kafka_sasl_background_callbacks_enable(client.get()));
  CHECK(reach(client.get()) == no_error);
}

TEST_CASE("the SASL queue requests a token, and a failure to get one is an error event") {
  const fake_cluster brokers(with_tokens());
  rd_kafka_conf_t* const conf = token_conf(brokers);
  REQUIRE(rd_kafka_conf_set(conf, "enable_sasl_queue", "true", nullptr, 0) == RD_KAFKA_CONF_OK);
  rd_kafka_conf_set_events(conf, RD_KAFKA_EVENT_OAUTHBEARER_TOKEN_REFRESH | RD_KAFKA_EVENT_ERROR);
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  const owned<rd_kafka_queue_t> questions(rd_kafka_queue_get_sasl(client.get()));
  REQUIRE(questions);
  owned<rd_kafka_event_t> event(rd_kafka_queue_poll(questions.get(), patient_ms));
  REQUIRE(rd_kafka_event_type(event.get()) == RD_KAFKA_EVENT_OAUTHBEARER_TOKEN_REFRESH);
  CHECK(text_or_null(rd_kafka_event_config_string(event.get())) == "good");

  CHECK(rd_kafka_oauthbearer_set_token_failure(client.get(), "") == invalid_arg);
  REQUIRE(rd_kafka_oauthbearer_set_token_failure(client.get(), "the vault is closed") == no_error);
  const owned<rd_kafka_queue_t> errors(rd_kafka_queue_get_main(client.get()));
  event.reset(rd_kafka_queue_poll(errors.get(), patient_ms));
  REQUIRE(event);
  CHECK(rd_kafka_event_error(event.get()) == RD_KAFKA_RESP_ERR__AUTHENTICATION);
  CHECK(text_or_null(rd_kafka_event_error_string(event.get())).ends_with("the vault is closed"));

  CHECK(give_token(client.get(), "good", 1) == invalid_arg);
  REQUIRE(give_token(client.get(), "good") == no_error);
  CHECK(reach(client.get()) == no_error);
}

/// For a client that gets its tokens by itself.
rd_kafka_conf_t* oidc_conf(const fake_cluster& brokers, const scratch_file& token, const char* extensions = "") {
  return conf_for(brokers, {{"security.protocol", "sasl_plaintext"},
                            {"sasl.mechanism", "OAUTHBEARER"},
                            {"sasl.oauthbearer.method", "oidc"},
                            {"sasl.oauthbearer.extensions", extensions},
                            {"sasl.oauthbearer.token.endpoint.url", "file://" + std::string(token.path())}});
}

TEST_CASE("a client that gets its tokens by itself has a SASL queue, and accepts background callbacks") {
  const fake_cluster brokers(with_tokens());
  const scratch_file token("good");
  rd_kafka_conf_t* const conf = oidc_conf(brokers, token, "tenant=one");
  rd_kafka_conf_enable_sasl_queue(conf, GENERATE(0, 1));
  const auto client = make_client(RD_KAFKA_PRODUCER, conf);
  CHECK(owned<rd_kafka_queue_t>(rd_kafka_queue_get_sasl(client.get())));
  CHECK(code_taken(rd_kafka_sasl_background_callbacks_enable(client.get())) == no_error);
  CHECK(reach(client.get()) == no_error);
}

TEST_CASE("SASL extensions reach the broker with librdkafka's escape sequences resolved") {
  const auto check = [](std::string_view, const std::map<std::string, std::string>& extensions) {
    const std::map<std::string, std::string> expected{{"pools", "a,b"}, {"path", "c\\"}, {"sum", "d=e"}};
    return extensions == expected ? "ann" : "";
  };
  const fake_cluster brokers({.security = {.protocol = security_protocol::sasl_plaintext, .check_token = check}});
  const scratch_file token("good");
  const auto client = make_client(RD_KAFKA_PRODUCER, oidc_conf(brokers, token, "pools=a\\,b,, path=c\\\\,sum=d\\=e\n"));
  CHECK(reach(client.get()) == no_error);
}

TEST_CASE("a space before the port of a bootstrap server does not end its address", "[real_time]") {
  const fake_cluster brokers;
  const auto client = make_client(RD_KAFKA_PRODUCER, conf_of({{"log_level", "0"}}));
  const std::string address = "127.0.0.1: " + std::to_string(brokers.port(1));
  REQUIRE(rd_kafka_brokers_add(client.get(), address.c_str()) == 1);
  CHECK(reach(client.get()) == no_error);
}

TEST_CASE("what follows the port of a bootstrap server is ignored", "[real_time]") {
  const fake_cluster brokers;
  const std::string address = "127.0.0.1:" + std::to_string(brokers.port(1)) + GENERATE("\n", "\r\n", "\t", ";");
  CHECK(reach(make_client(RD_KAFKA_PRODUCER, conf_of({{"bootstrap.servers", address}})).get()) == no_error);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
