// SPDX-License-Identifier: Apache-2.0
// Listeners with TLS, as a client sees them that shares nothing with them but the channel.
#include <algorithm>
#include <array>
#include <chrono>
#include <kafka/fake_cluster.hpp>
#include <stdexcept>

#include "fake/fake_cluster_wire.hpp"
#include "net/tls/tls_channel.hpp"
#include "protocol/messages/fetch.hpp"
#include "protocol/messages/metadata.hpp"
#include "protocol/messages/sasl.hpp"

namespace kafka {
namespace {

/// The same requests over TLS.
class tls_wire_connection : public wire_connection {
 public:
  tls_wire_connection(std::uint16_t port, const security_config& config, const std::string& host = "127.0.0.1")
      : wire_connection(port), channel_(context_of(config), host) {
    channel_.start();
    flush();
    // The server does not speak first: nothing is decrypted but the handshake.
    std::array<std::byte, 1> nothing{};
    while (!channel_.is_ready() && !channel_.failure() && read_once()) {
      REQUIRE(channel_.decrypt(nothing) == 0);
      flush();
    }
  }

  [[nodiscard]] const net::tls_channel& channel() const { return channel_; }

  void send_bytes(std::span<const std::byte> bytes) override {
    while (!bytes.empty()) {
      const std::array pieces{bytes};
      const std::size_t taken = channel_.encrypt(pieces);
      if (taken == 0) return;
      bytes = bytes.subspan(taken);
      flush();
    }
  }

 protected:
  std::size_t receive_bytes(std::span<std::byte> room) override {
    for (;;) {
      const std::size_t count = channel_.decrypt(room);
      if (count > 0) return count;
      flush();
      if (channel_.failure() || !read_once()) return 0;
    }
  }

 private:
  static std::shared_ptr<const net::tls_context> context_of(const security_config& config) {
    error failure;
    auto out = net::tls_context::make(config, failure);
    INFO(failure.message());
    REQUIRE(out);
    return out;
  }
  void flush() {
    while (!channel_.outgoing().empty()) {
      wire_connection::send_bytes(channel_.outgoing());
      channel_.sent(channel_.outgoing().size());
    }
  }
  bool read_once() {
    const std::size_t count = wire_connection::receive_bytes(channel_.prepare());
    channel_.commit(count);
    return count > 0;
  }

  net::tls_channel channel_;
};

fake_cluster_options with(const fake_security& security) {
  return {.security = security};
}

security_config trusting(const fake_cluster& cluster) {
  security_config out;
  out.ca_pem = cluster.ca_pem();
  return out;
}

security_config presenting(const fake_cluster& cluster, const fake_client_certificate& own) {
  security_config out = trusting(cluster);
  out.certificate_pem = own.certificate_pem;
  out.key_pem = own.key_pem;
  return out;
}

std::size_t topics_seen_by(wire_connection& client) {
  return client.ask(protocol::metadata_request{.topics = std::nullopt}).topics.size();
}

TEST_CASE("a TLS cluster serves clients that trust its CA, also through an intermediate CA") {
  for (const auto kind : {fake_certificate::valid, fake_certificate::with_intermediate}) {
    fake_cluster cluster(with({.protocol = security_protocol::ssl, .certificate = kind}));
    cluster.create_topic("t");
    for (const char* host : {"127.0.0.1", "localhost"}) {
      tls_wire_connection client(cluster.port(1), trusting(cluster), host);
      CHECK(topics_seen_by(client) == 1);
    }
  }
}

TEST_CASE("with a delay, the TLS handshake costs a round trip, and a large response arrives complete") {
  constexpr std::chrono::milliseconds round_trip{30};
  fake_cluster cluster({.security = {.protocol = security_protocol::ssl}, .delay = round_trip});
  const uuid topic = cluster.create_topic("t", 1, {.configs = {{"max.message.bytes", "30000000"}}});
  constexpr std::size_t size = 10'000'000;
  cluster.append("t", 0, {{.value = std::string(size, 'v')}});
  const security_config security = trusting(cluster);
  const auto before = std::chrono::steady_clock::now();
  tls_wire_connection client(cluster.port(1), security);
  CHECK(std::chrono::steady_clock::now() - before >= 2 * round_trip);
  protocol::fetch_request question;
  question.topics = {{"", topic, {{}}, {}}};
  question.topics[0].partitions[0].partition_max_bytes = 1U << 30U;
  CHECK(client.ask(question).responses.at(0).partitions.at(0).records->size() > size);
}

TEST_CASE("a bandwidth limits a TLS connection that was open before") {
  fake_cluster cluster(with({.protocol = security_protocol::ssl}));
  const uuid topic = cluster.create_topic("t");
  constexpr std::size_t size = 100'000;
  cluster.append("t", 0, {{.value = std::string(size, 'v')}});
  tls_wire_connection client(cluster.port(1), trusting(cluster));
  CHECK(topics_seen_by(client) == 1);
  cluster.set_bandwidth(10 * size);
  protocol::fetch_request question;
  question.topics = {{"", topic, {{}}, {}}};
  question.topics[0].partitions[0].partition_max_bytes = 1U << 30U;
  const auto before = std::chrono::steady_clock::now();
  CHECK(client.ask(question).responses.at(0).partitions.at(0).records.value_or(shared_bytes()).size() > size);
  CHECK(std::chrono::steady_clock::now() - before >= std::chrono::milliseconds(100));
}

TEST_CASE("responses larger than the socket buffer arrive complete over TLS") {
  fake_cluster cluster(with({.protocol = security_protocol::ssl}));
  const uuid topic = cluster.create_topic("t", 1, {.configs = {{"max.message.bytes", "30000000"}}});
  constexpr std::size_t size = 20'000'000;
  cluster.append("t", 0, {{.value = std::string(size, 'v')}});
  protocol::fetch_request question;
  question.topics = {{"", topic, {{}}, {}}};
  question.topics[0].partitions[0].partition_max_bytes = 1U << 30U;
  tls_wire_connection client(cluster.port(1), trusting(cluster));
  client.send(question);
  client.send(protocol::metadata_request{});
  CHECK(client.take<protocol::fetch_response>().responses.at(0).partitions.at(0).records->size() > size);
  (void)client.take<protocol::metadata_response>();
}

TEST_CASE("a client detects an invalid server certificate until the certificate is replaced") {
  const std::map<fake_certificate, std::string> faults{
      {fake_certificate::expired, "expired"},          {fake_certificate::not_yet_valid, "not valid before"},
      {fake_certificate::other_host, "other.example"}, {fake_certificate::foreign_ca, "not trusted"},
      {fake_certificate::self_signed, "self-signed"},
  };
  fake_cluster cluster(with({.protocol = security_protocol::ssl}));
  for (const auto& [kind, words] : faults) {
    cluster.renew_certificate(kind);
    const tls_wire_connection client(cluster.port(1), trusting(cluster));
    CHECK_FALSE(client.channel().is_ready());
    CHECK(client.channel().failure() == client_errc::authentication_failed);
    CHECK_THAT(std::string(client.channel().failure().message()), Catch::Matchers::Contains(words));
  }
  cluster.renew_certificate();
  tls_wire_connection client(cluster.port(1), trusting(cluster));
  CHECK(topics_seen_by(client) == 0);
}

TEST_CASE("a listener that requires a client certificate accepts only a valid one and uses its name as the principal") {
  fake_cluster_options options = with({.protocol = security_protocol::ssl, .client_auth = fake_client_auth::required});
  options.broker_configs = {{"authorizer.class.name", "StandardAuthorizer"}, {"super.users", "User:CN=alice"}};
  fake_cluster cluster(options);
  cluster.create_topic("t");
  tls_wire_connection alice(cluster.port(1), presenting(cluster, cluster.make_client_certificate("alice")));
  CHECK(topics_seen_by(alice) == 1);
  tls_wire_connection bob(cluster.port(1), presenting(cluster, cluster.make_client_certificate("bob")));
  CHECK(topics_seen_by(bob) == 0);

  tls_wire_connection nobody(cluster.port(1), trusting(cluster));
  nobody.send(protocol::metadata_request{});
  CHECK(nobody.receive().empty());
  CHECK(nobody.channel().failure() == client_errc::authentication_failed);
  const auto foreign = cluster.make_client_certificate("alice", fake_certificate::foreign_ca);
  tls_wire_connection stranger(cluster.port(1), presenting(cluster, foreign));
  stranger.send(protocol::metadata_request{});
  CHECK(stranger.receive().empty());
  CHECK(stranger.channel().failure() == client_errc::authentication_failed);
}

TEST_CASE("a listener that only requests a client certificate accepts clients without one") {
  fake_cluster cluster(with({.protocol = security_protocol::ssl, .client_auth = fake_client_auth::requested}));
  tls_wire_connection client(cluster.port(1), trusting(cluster));
  CHECK(topics_seen_by(client) == 0);
}

TEST_CASE("SASL authentication works over TLS") {
  fake_cluster cluster(with({.protocol = security_protocol::sasl_ssl, .users = {{"alice", "sesame"}}}));
  const auto answer_to = [&](std::string_view password) {
    tls_wire_connection client(cluster.port(1), trusting(cluster));
    CHECK(client.ask(protocol::sasl_handshake_request{.mechanism = "PLAIN"}).error_code == 0);
    protocol::sasl_authenticate_request token;
    token.auth_bytes = shared_bytes::copy_of(std::string("\0alice\0", 7).append(password));
    const auto code = static_cast<broker_errc>(client.ask(token).error_code);
    if (code != broker_errc::none) CHECK(client.is_closed_now());
    return code;
  };
  CHECK(answer_to("sesame") == broker_errc::none);
  CHECK(answer_to("wrong") == broker_errc::sasl_authentication_failed);
  cluster.set_password("alice", "wrong");
  CHECK(answer_to("wrong") == broker_errc::none);
  CHECK(cluster.login_count() == 2);
}

TEST_CASE("a TLS listener closes plaintext connections, and a plaintext listener closes TLS connections") {
  const fake_cluster cluster(with({.protocol = security_protocol::ssl}));
  wire_connection plain(cluster.port(1));
  plain.send(protocol::metadata_request{});
  (void)plain.receive();
  CHECK(plain.is_closed_now());

  const fake_cluster open;
  const tls_wire_connection client(open.port(1), trusting(cluster));
  CHECK_FALSE(client.channel().is_ready());
}

TEST_CASE("certificates are available only from clusters with TLS") {
  const fake_cluster open;
  CHECK_THROWS_AS((void)open.ca_pem(), std::invalid_argument);
  CHECK_THROWS_AS((void)open.make_client_certificate(), std::invalid_argument);
}

}  // namespace
}  // namespace kafka
