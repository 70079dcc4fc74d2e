// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/language.hpp>
#include <kafka/secret.hpp>
#include <kafka/security.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// The defect of a certificate, if it has one.
enum class fake_certificate : std::uint8_t {
  valid,
  /// Valid, but signed by an intermediate CA, whose certificate is sent along.
  with_intermediate,
  expired,
  not_yet_valid,
  /// Issued for a different host name.
  other_host,
  /// Signed by a CA that the other side does not know.
  foreign_ca,
  self_signed,
};

/// Whether the servers request a client certificate, as ssl.client.auth.
enum class fake_client_auth : std::uint8_t { none, requested, required };

/// A certificate with its chain, and its private key, both as PEM.
struct fake_client_certificate {
  std::string certificate_pem = {};
  secret key_pem = {};
};

/// The security settings of a fake cluster's listeners.
struct fake_security {
  security_protocol protocol = security_protocol::plaintext;

  // --- TLS

  fake_certificate certificate = fake_certificate::valid;
  /// Whether clients must present a certificate. The principal of a client that has one and does not use SASL is
  /// `User:` plus the certificate's subject, such as `CN=client`.
  fake_client_auth client_auth = fake_client_auth::none;

  // --- SASL

  std::vector<std::string> mechanisms = {"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER"};
  /// User names and passwords, for PLAIN and SCRAM.
  std::map<std::string, secret> users = {};
  /// Returns the user that an OAUTHBEARER token with these SASL extensions belongs to. An empty result rejects the
  /// token. Runs on the cluster's thread. Unset: every well-formed token belongs to the user `bearer`.
  std::function<std::string(std::string_view token, const std::map<std::string, std::string>& extensions)> check_token =
      {};
  /// Connections must reauthenticate after this time, as with connections.max.reauth.ms. Zero: never.
  std::chrono::milliseconds session_lifetime{0};
};

}  // namespace kafka
KAFKA_END_EXPORTS
