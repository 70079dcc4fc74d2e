// SPDX-License-Identifier: Apache-2.0
// Describes certificates and their problems in text for error messages and tools.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include <kafka/error.hpp>

#include "net/tls/tls_peer.hpp"

struct X509_crl_st;
struct x509_st;

namespace kafka::net {

/// The problem that the verification of a certificate found.
struct certificate_finding {
  /// OpenSSL's X509_V_ERR_*.
  int code = 0;
  /// The certificate with the problem: the peer's own, or that of an issuer.
  x509_st* certificate = nullptr;
  /// The host that the client connected to. Empty when a server checks a client's certificate.
  std::string host = {};
  std::chrono::system_clock::time_point now = {};
  tls_peer peer = tls_peer::broker;
  /// The revocation list that was being checked, if any.
  X509_crl_st* list = nullptr;
};

/// Returns an authentication_failed error that says in one sentence what is wrong and, where known, which setting fixes
/// it or who has to act.
[[nodiscard]] error explain(const certificate_finding& finding);

/// The certificate's subject, such as "CN=user,O=Example". It is one line of limited length, whatever the certificate
/// contains.
[[nodiscard]] std::string subject_of(const x509_st& certificate);

/// A summary of a certificate, for showing it to the user.
struct shown_certificate {
  /// Its subject, hosts and issuer, in one line.
  std::string text;
  /// The whole days until the certificate expires; negative if it has expired.
  std::int64_t days_left = 0;
  /// When the certificate becomes valid; empty if that time has passed.
  std::string valid_from = {};
};

/// The certificates of a PEM text, in its order, up to the first that cannot be read. None without OpenSSL.
[[nodiscard]] std::vector<shown_certificate> show_certificates(const std::string& pem,
                                                               std::chrono::system_clock::time_point now);

/// "expired on ..." or "is not valid before ..."; empty if the certificate is valid at `now`.
[[nodiscard]] std::string untimely(const x509_st& certificate, std::chrono::system_clock::time_point now);

}  // namespace kafka::net
