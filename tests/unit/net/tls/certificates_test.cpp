// SPDX-License-Identifier: Apache-2.0
#include "net/tls/certificates.hpp"

#include <openssl/pem.h>
#include <openssl/x509_vfy.h>

#include <chrono>
#include <string>

#include "net/tls/openssl_objects.hpp"
#include "support/catch.hpp"
#include "unit/net/tls_support.hpp"

using namespace kafka;
using namespace kafka::tls_test;
using Catch::Matchers::Contains;
using net::tls_channel;

namespace {

/// What the client says of a server with this certificate.
error certificate_refusal(const net::made_certificate& certificate, const security_config& config,
                          const std::string& host) {
  tls_channel client(client_with(config), host);
  tls_channel server(server_with(certificate));
  talk(client, server);
  CHECK_FALSE(client.is_ready());
  CHECK_FALSE(server.is_ready());
  CHECK(client.peer_chain_pem() == certificate.chain_pem);
  CHECK(client.failure() == client_errc::authentication_failed);
  return client.failure();
}

net::owned_certificate first_of(const net::made_certificate& made) {
  return net::owned_certificate(PEM_read_bio_X509(net::reading(made.chain_pem).get(), nullptr, nullptr, nullptr));
}

}  // namespace

TEST_CASE("the error for a rejected certificate includes the fix") {
  const auto year = [](int number) { return std::chrono::sys_days(std::chrono::year(number) / 6 / 1); };
  const security_config config = trusting(authority());
  CHECK_THAT(
      certificate_refusal(make({.name = "broker", .hosts = {"a.example", "10.0.0.1"}}, &authority()), config,
                          "b.example")
          .cause(),
      Contains("is for a.example, 10.0.0.1, not for b.example") && Contains("ssl.endpoint.identification.algorithm"));
  CHECK_THAT(
      certificate_refusal(make({.name = "broker", .hosts = {"a.example"}}, &authority()), config, "10.0.0.2").cause(),
      Contains("is for a.example, not for 10.0.0.2"));
  CHECK_THAT(certificate_refusal(make({.name = "broker", .hosts = {"b1"}, .valid_until = year(2020)}, &authority()),
                                 config, "b1")
                 .cause(),
             Contains("\"CN=broker\" expired on 2020-06-01 00:00 UTC"));
  CHECK_THAT(certificate_refusal(make({.name = "broker", .hosts = {"b1"}, .valid_from = year(2090)}, &authority()),
                                 config, "b1")
                 .cause(),
             Contains("is not valid before 2090-06-01 00:00 UTC, and the system time is 20"));
  CHECK_THAT(certificate_refusal(make({.name = "broker", .hosts = {"b1"}}), config, "b1").cause(),
             Contains("the certificate of b1 is self-signed") && Contains("add it to ssl.truststore.location"));
  const auto other = make({.name = "Other CA", .is_authority = true});
  CHECK_THAT(certificate_refusal(make({.name = "broker", .hosts = {"b1"}}, &other), config, "b1").cause(),
             Contains("issued by \"CN=Other CA\", which is not trusted") && Contains("ssl.truststore.location"));
}

TEST_CASE("a root certificate is not trusted merely because the server sends it") {
  const auto root = make({.name = "Their CA", .is_authority = true});
  auto own = make({.name = "broker", .hosts = {"b1"}}, &root);
  own.chain_pem += root.chain_pem;
  CHECK_THAT(certificate_refusal(own, trusting(authority()), "b1").cause(),
             Contains("issued by \"CN=Their CA\", which is not trusted"));
}

TEST_CASE("any certificate of the chain may be the one that is trusted") {
  const auto issuer = make({.name = "Issuing CA", .is_authority = true}, &authority());
  const auto own = make({.name = "broker", .hosts = {"b1"}}, &issuer);
  for (const net::made_certificate& trusted : {authority(), issuer, own}) {
    security_config config;
    config.ca_pem = trusted.chain_pem.substr(0, trusted.chain_pem.find("-----BEGIN", 1));
    tls_channel client(client_with(config), "b1");
    tls_channel server(server_with(own));
    talk(client, server);
    CHECK(client.is_ready());
  }
}

TEST_CASE("a certificate is shown with its remaining days, or its start date if that is in the future") {
  const auto day = [](int year) { return std::chrono::sys_days(std::chrono::year(year) / 6 / 1); };
  const auto made = make({.name = "broker", .valid_from = day(2030), .valid_until = day(2031)});
  const auto shown = [&](std::chrono::system_clock::time_point now) {
    return net::show_certificates(made.chain_pem, now).at(0);
  };
  CHECK(shown(day(2029)).valid_from == "2030-06-01 00:00 UTC");
  CHECK(shown(day(2030)).valid_from.empty());
  CHECK(shown(day(2030)).days_left == 365);
  CHECK(shown(day(2031) + std::chrono::hours(1)).days_left == -1);
}

TEST_CASE("text from a certificate is shortened and kept on one line in errors") {
  const auto rude = make({.name = "evil\n\x1B[2J", .hosts = {"a\nb"}});
  const auto certificate = first_of(rude);
  const std::string text = net::explain({X509_V_ERR_HOSTNAME_MISMATCH, certificate.get(), "b1", {}}).cause();
  CHECK_THAT(text, Contains("is for a?b, not for b1"));
  for (const std::string& one : {text, net::subject_of(*certificate)}) {
    CHECK(one.find_first_of("\n\x1B") == std::string::npos);
  }
  std::vector<std::string> hosts;
  for (int host = 0; host != 500; ++host) hosts.push_back("host-" + std::to_string(host));
  const auto popular = first_of(make({.name = "many", .hosts = hosts}));
  const std::string listed = net::explain({X509_V_ERR_HOSTNAME_MISMATCH, popular.get(), "b1", {}}).cause();
  CHECK_THAT(listed, Contains("host-0, host-1,") && Contains(" and 492 more"));
}

TEST_CASE("the error for a client's certificate contains no advice") {
  const auto certificate = first_of(make({.name = "user"}));
  CHECK(net::explain({X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT, certificate.get(), "", {}}).cause() ==
        "the client's certificate is self-signed and not trusted");
}
