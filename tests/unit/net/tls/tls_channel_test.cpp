// SPDX-License-Identifier: Apache-2.0
#include "net/tls/tls_channel.hpp"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include <random>

#include "support/catch.hpp"
#include "unit/net/tls_support.hpp"

using namespace kafka;
using namespace kafka::tls_test;
using Catch::Matchers::Contains;
using net::tls_channel;

namespace {

void give(tls_channel& to, std::string_view bytes) {
  std::ranges::copy(std::as_bytes(std::span(bytes)), to.prepare().begin());
  to.commit(bytes.size());
}

/// A server that does what tls_channel never does by itself.
class plain_openssl_server {
 public:
  explicit plain_openssl_server(std::shared_ptr<const net::tls_context> context)
      : context_(std::move(context)), ssl_(SSL_new(context_->native())) {
    SSL_set_bio(ssl_, BIO_new(BIO_s_mem()), BIO_new(BIO_s_mem()));
    SSL_set_accept_state(ssl_);
  }
  plain_openssl_server(const plain_openssl_server&) = delete;
  plain_openssl_server& operator=(const plain_openssl_server&) = delete;
  ~plain_openssl_server() { SSL_free(ssl_); }

  SSL* native() { return ssl_; }
  /// What it reads meanwhile.
  std::string talk(tls_channel& client) {
    std::string text;
    client.start();
    for (bool is_moving = true; is_moving;) {
      const auto there = client.outgoing();
      is_moving = !there.empty();
      if (is_moving) BIO_write(SSL_get_rbio(ssl_), there.data(), static_cast<int>(there.size()));
      client.sent(there.size());
      std::array<char, 1000> some{};
      for (int count = 1; count > 0;) {
        count = SSL_read(ssl_, some.data(), static_cast<int>(some.size()));
        if (count > 0) text.append(some.data(), static_cast<std::size_t>(count));
      }
      const auto room = client.prepare();
      const int back = BIO_read(SSL_get_wbio(ssl_), room.data(), static_cast<int>(room.size()));
      is_moving = is_moving || back > 0;
      client.commit(back > 0 ? static_cast<std::size_t>(back) : 0);
      read_by_client += read(client);
    }
    return text;
  }

  std::string read_by_client;

 private:
  std::shared_ptr<const net::tls_context> context_;
  SSL* ssl_;
};

}  // namespace

TEST_CASE("two channels negotiate TLS 1.3 and transfer bytes both ways, however they are fragmented") {
  const std::size_t step = GENERATE(1U, 7U, 1000U, 100000U);
  tls_channel client(client_with(trusting(authority())), "broker");
  tls_channel server(server_for({"broker"}));
  CHECK(talk(client, server, step).by_server.empty());
  INFO(client.failure() << server.failure());
  REQUIRE(client.is_ready());
  REQUIRE(server.is_ready());
  CHECK(client.description() == "TLSv1.3 TLS_AES_128_GCM_SHA256");
  const std::string question(30000, 'q');
  const std::string answer(40000, 'a');
  CHECK(say(client, question) == question.size());
  CHECK(say(server, answer) == answer.size());
  const heard all = talk(client, server, step);
  CHECK(all.by_server == question);
  CHECK(all.by_client == answer);
}

TEST_CASE("pieces of any size arrive in order, even with partial socket writes") {
  std::mt19937 random(7);
  const auto below = [&](std::size_t limit) {
    return std::uniform_int_distribution<std::size_t>(0, limit - 1)(random);
  };
  tls_channel client(client_with(trusting(authority())), "broker");
  tls_channel server(server_for({"broker"}));
  talk(client, server);
  std::string sent;
  std::string received;
  for (int round = 0; round != 60; ++round) {
    std::vector<std::string> texts(1 + below(12));
    std::vector<std::span<const std::byte>> pieces;
    for (std::string& text : texts) {
      text.resize(below(4) == 0 ? below(200000) : below(300));
      std::ranges::generate(text, [&] { return static_cast<char>(random()); });
      pieces.push_back(std::as_bytes(std::span(text)));
    }
    std::string all;
    for (const std::string& text : texts) all += text;
    std::size_t taken = client.encrypt(pieces);
    REQUIRE(taken <= all.size());
    CHECK(client.outgoing().size() <= 256U << 10U);
    sent += all.substr(0, taken);
    carry(client, server, below(300000));
    received += read(server);
  }
  received += talk(client, server).by_server;
  CHECK(received.size() == sent.size());
  CHECK(received == sent);
}

TEST_CASE("small writes share a TLS record, and large ones fill whole records") {
  tls_channel client(client_with(trusting(authority())), "broker");
  tls_channel server(server_for({"broker"}));
  talk(client, server);
  const std::string header(30, 'h');
  const std::string batch(40000, 'b');
  const std::array pieces = {std::as_bytes(std::span(header)), std::as_bytes(std::span(header)),
                             std::as_bytes(std::span(batch))};
  CHECK(client.encrypt(pieces) == 40060);
  // Three records with 22 bytes each: header, content type, tag.
  CHECK(client.outgoing().size() == 40060 + 3 * 22);
}

TEST_CASE("the host name is matched against the certificate's names, wildcards and addresses") {
  const auto server_context = server_for({"broker.example", "*.kafka.example", "127.0.0.1", "::1"});
  const auto client_context = client_with(trusting(authority()));
  const auto is_taken = [&](const std::string& host) {
    tls_channel client(client_context, host);
    tls_channel server(server_context);
    talk(client, server);
    CHECK(client.is_ready() != static_cast<bool>(client.failure()));
    return client.is_ready();
  };
  for (const char* const good :
       {"broker.example", "broker.example.", "Broker.Example", "b-1.kafka.example", "127.0.0.1", "::1", "::1%eth0"}) {
    CAPTURE(good);
    CHECK(is_taken(good));
  }
  for (const char* const bad :
       {"other.example", "kafka.example", "a.b.kafka.example", "127.0.0.2", "::2", "::2%eth0", "", ".", "example"}) {
    CAPTURE(bad);
    CHECK_FALSE(is_taken(bad));
  }
}

TEST_CASE("a required client certificate that is missing or invalid is rejected with the reason") {
  const std::string versions = GENERATE("TLSv1.2", "TLSv1.3");
  CAPTURE(versions);
  const auto server_context =
      server_with(make({.name = "broker", .hosts = {"b1"}}, &authority()), authority().chain_pem);
  const auto outcome = [&](const net::made_certificate* own) {
    security_config config = trusting(authority());
    config.tls_versions = versions;
    if (own) {
      config.certificate_pem = own->chain_pem;
      config.key_pem = own->key_pem;
    }
    tls_channel client(client_with(config), "b1");
    tls_channel server(server_context);
    talk(client, server);
    // With 1.3 the client is done before the server has seen its certificate.
    if (client.failure()) CHECK(client.is_ready() == (versions == "TLSv1.3"));
    if (client.failure()) CHECK(client.failure() == client_errc::authentication_failed);
    CHECK(static_cast<bool>(server.failure()) == static_cast<bool>(client.failure()));
    CHECK(server.is_ready() == !client.failure());
    if (own && server.is_ready()) CHECK(server.peer_chain_pem().starts_with(own->chain_pem));
    return client.failure().cause();
  };
  const auto good = make({.name = "user"}, &authority());
  CHECK(outcome(&good).empty());
  const auto department = make({.name = "Department", .is_authority = true}, &authority());
  const auto issued_there = make({.name = "user"}, &department);
  CHECK(outcome(&issued_there).empty());
  CHECK_THAT(outcome(nullptr), Contains("the broker requires a client certificate: set ssl.keystore.location"));
  const auto foreign = make({.name = "stranger"});
  CHECK_THAT(outcome(&foreign),
             Contains("rejected our certificate \"CN=stranger\"") && Contains("issued by a CA that"));
  const auto old =
      make({.name = "old", .valid_until = std::chrono::sys_days(std::chrono::year(2021) / 1 / 1)}, &authority());
  CHECK_THAT(outcome(&old), Contains("rejected our certificate \"CN=old\", which expired on 2021-01-01"));
}

TEST_CASE("without a common TLS version or cipher suite, the error names the setting") {
  const auto server_context = server_for({"b1"});
  SSL_CTX_set_min_proto_version(server_context->native(), TLS1_3_VERSION);
  security_config config = trusting(authority());
  config.tls_versions = "TLSv1,TLSv1.1,TLSv1.2";
  tls_channel old(client_with(config), "b1");
  tls_channel server(server_context);
  talk(old, server);
  CHECK(old.failure() == client_errc::authentication_failed);
  CHECK_THAT(old.failure().cause(), Contains("ssl.enabled.protocols"));

  SSL_CTX_set_min_proto_version(server_context->native(), TLS1_2_VERSION);
  SSL_CTX_set_cipher_list(server_context->native(), "ECDHE-ECDSA-AES256-GCM-SHA384");
  config.cipher_suites = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
  tls_channel other(client_with(config), "b1");
  tls_channel choosy(server_context);
  talk(other, choosy);
  CHECK(other.failure() == client_errc::authentication_failed);
  CHECK_THAT(other.failure().cause(), Contains("ssl.cipher.suites"));
}

TEST_CASE("a shutdown is sent to the peer once, and data sent before it is still read") {
  tls_channel client(client_with(trusting(authority())), "b1");
  tls_channel server(server_for({"b1"}));
  talk(client, server);
  say(client, "last words");
  client.close();
  const std::size_t waiting = client.outgoing().size();
  client.close();
  CHECK(client.outgoing().size() == waiting);
  CHECK(say(client, "more") == 0);
  CHECK_FALSE(server.is_ended());
  CHECK(talk(client, server).by_server == "last words");
  CHECK(server.is_ended());
  CHECK_FALSE(server.failure());
  CHECK(say(server, "too late") == 0);
}

TEST_CASE("a corrupted byte closes the connection with connection_lost") {
  tls_channel client(client_with(trusting(authority())), "b1");
  tls_channel server(server_for({"b1"}));
  talk(client, server);
  say(client, "something");
  const auto room = server.prepare();
  std::ranges::copy(client.outgoing(), room.begin());
  room[8] ^= std::byte{1};
  server.commit(client.outgoing().size());
  CHECK(read(server).empty());
  CHECK(server.failure() == client_errc::connection_lost);
  CHECK(server.failure().retriable());
}

TEST_CASE("SNI carries the host name without a trailing dot, and never an address") {
  for (const auto& [host, reported] :
       {std::pair{"b.example.", "b.example"}, {"b.example", "b.example"}, {"127.0.0.1", ""}}) {
    CAPTURE(host);
    tls_channel client(client_with(trusting(authority())), host);
    plain_openssl_server server(server_for({"b.example", "127.0.0.1"}));
    server.talk(client);
    REQUIRE(client.is_ready());
    const char* const name = SSL_get_servername(server.native(), TLSEXT_NAMETYPE_host_name);
    CHECK(std::string(name ? name : "") == reported);
  }
}

TEST_CASE("a server that accepts more CAs than it names gets the client's certificate") {
  const auto own = make({.name = "client"}, &authority());
  security_config config = trusting(authority());
  config.certificate_pem = own.chain_pem;
  config.key_pem = own.key_pem;
  tls_channel client(client_with(config), "b1");
  const auto named = make({.name = "Another CA", .is_authority = true});
  plain_openssl_server server(server_with(make({.name = "b1", .hosts = {"b1"}}, &authority()), named.chain_pem));
  SSL_set_verify(server.native(), SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT,
                 [](int, X509_STORE_CTX*) { return 1; });
  server.talk(client);
  say(client, "question");
  CHECK(server.talk(client) == "question");
  CHECK_FALSE(client.was_unlisted_certificate_rejected());
}

TEST_CASE("key updates and session tickets do not close the connection or disturb application data") {
  tls_channel client(client_with(trusting(authority())), "b1");
  plain_openssl_server server(server_for({"b1"}));
  server.talk(client);
#if OPENSSL_VERSION_NUMBER >= 0x30000000L  // other libraries send tickets only after the handshake
  REQUIRE(SSL_new_session_ticket(server.native()) == 1);
#endif
  REQUIRE(SSL_do_handshake(server.native()) == 1);
  REQUIRE(SSL_key_update(server.native(), SSL_KEY_UPDATE_REQUESTED) == 1);
  REQUIRE(SSL_do_handshake(server.native()) == 1);
  CHECK(server.talk(client).empty());
  CHECK(server.read_by_client.empty());
  CHECK_FALSE(client.failure());
  CHECK_FALSE(client.is_ended());
  say(client, "question");
  CHECK(server.talk(client) == "question");
  REQUIRE(SSL_write(server.native(), "answer", 6) == 6);
  server.talk(client);
  CHECK(server.read_by_client == "answer");
}

TEST_CASE("a server that uses another protocol is reported with its first bytes") {
  const auto context = client_with(trusting(authority()));
  const auto failure = [&](std::string_view bytes) {
    tls_channel client(context, "b1");
    client.start();
    give(client, bytes);
    CHECK(read(client).empty());
    CHECK(client.failure() == client_errc::not_kafka);
    return client.failure().cause();
  };
  CHECK_THAT(failure("HTTP/1.1 400 Bad Request\r\n"), Contains("does not use TLS: its first bytes were \"HTTP/1.1\""));
  CHECK_THAT(failure("S"), Contains("\"S\""));
  CHECK_THAT(failure(std::string_view("\0\0\0\x10", 4)), Contains("00 00 00 10") && Contains("security.protocol"));
  CHECK_THAT(failure("ol\xC3\xA9"), Contains("first bytes were 6f 6c c3 a9"));
}

TEST_CASE("a client that does not use TLS gets the alert that Kafka sends") {
  tls_channel server(server_for({"b1"}));
  give(server, std::string_view("\0\0\0\x20\0\x12\0\x04", 8));
  CHECK(read(server).empty());
  CHECK(server.failure() == client_errc::not_kafka);
  const auto alert = server.outgoing();
  CHECK(std::string_view(reinterpret_cast<const char*>(alert.data()), alert.size()) ==
        std::string_view("\x15\x03\x03\0\x02\x02\x50", 7));
}

TEST_CASE("a connection closed before the first TLS response suggests a plaintext port") {
  tls_channel client(client_with(trusting(authority())), "b1");
  client.start();
  CHECK(client.ended_early() == client_errc::connection_lost);
  CHECK_THAT(client.ended_early().cause(), Contains("this is probably a plaintext port"));
  give(client, "\x16\x03\x03");
  CHECK_THAT(client.ended_early().cause(), Contains("during the TLS handshake") && !Contains("plain"));
}

TEST_CASE("errors that the application left in OpenSSL's error queue have no effect") {
  tls_channel client(client_with(trusting(authority())), "b1");
  tls_channel server(server_for({"b1"}));
  const auto spoil = [] { ERR_put_error(ERR_LIB_SSL, 0, SSL_R_CERTIFICATE_VERIFY_FAILED, __FILE__, __LINE__); };
  spoil();
  talk(client, server);
  spoil();
  say(client, "question");
  spoil();
  CHECK(talk(client, server).by_server == "question");
  CHECK_FALSE(client.failure());
  CHECK_FALSE(server.failure());
  ERR_clear_error();
}

TEST_CASE("reads become large under load, and small again") {
  tls_channel client(client_with(trusting(authority())), "b1");
  tls_channel server(server_for({"b1"}));
  talk(client, server);
  const std::size_t at_first = server.prepare().size();
  const std::string much(200000, 'x');
  for (int round = 0; round != 10; ++round) {
    say(client, much);
    talk(client, server);
  }
  CHECK(server.prepare().size() > 4 * at_first);
  for (int round = 0; round != 10; ++round) {
    say(client, "little");
    talk(client, server);
  }
  CHECK(server.prepare().size() == at_first);
}

TEST_CASE("any certificate is accepted without verification, and any host without the host name check") {
  const auto own = make({.name = "x", .hosts = {"x"}});
  security_config config = trusting(own);
  config.check_host_name = false;
  for (const char* const host : {"b1", "10.0.0.1"}) {
    tls_channel client(client_with(config), host);
    tls_channel server(server_with(own));
    talk(client, server);
    CHECK(client.is_ready());
  }
  security_config careless;
  careless.check_certificate = false;
  tls_channel client(client_with(careless), "b1");
  tls_channel server(server_with(own));
  talk(client, server);
  CHECK(client.is_ready());
  CHECK(client.peer_chain_pem() == own.chain_pem);
}

TEST_CASE("a channel with an invalid host name fails, and sends nothing") {
  tls_channel client(client_with(trusting(authority())),
                     GENERATE(std::string(), std::string(300, 'a'), std::string("b1\0x", 4)));
  client.start();
  CHECK(read(client).empty());
  CHECK(say(client, "password") == 0);
  CHECK(client.outgoing().empty());
  CHECK(client.ended_early() == client_errc::invalid_argument);
  CHECK(client.description().empty());
}

TEST_CASE("a verification callback rejects a valid certificate with its own error") {
  tls_channel client(client_with(trusting(authority())), "b1");
  tls_channel server(server_for({"b1"}));
  client.start([](std::string_view, int, int&) { return error(client_errc::authentication_failed, "not pinned"); });
  carry(client, server, SIZE_MAX);  // talk() would start again without the callback
  read(server);
  carry(server, client, SIZE_MAX);
  read(client);
  CHECK_FALSE(client.is_ready());
  CHECK_THAT(client.failure().cause(), Contains("not pinned"));
}

TEST_CASE("a rejected client certificate is not unlisted if the server names its root, or no CA at all") {
  const auto department = make({.name = "Department", .is_authority = true}, &authority());
  const auto expired =
      make({.name = "old", .valid_until = std::chrono::sys_days(std::chrono::year(2021) / 1 / 1)}, &department);
  security_config config = trusting(authority());
  config.certificate_pem = expired.chain_pem;
  config.key_pem = expired.key_pem;
  const auto context = server_with(make({.name = "b1", .hosts = {"b1"}}, &authority()), authority().chain_pem);
  if (GENERATE(false, true)) SSL_CTX_set_client_CA_list(context->native(), nullptr);
  tls_channel client(client_with(config), "b1");
  tls_channel server(context);
  talk(client, server);
  REQUIRE(client.failure() == client_errc::authentication_failed);
  CHECK_FALSE(client.was_unlisted_certificate_rejected());
}
