// SPDX-License-Identifier: Apache-2.0
// Creates certificates in memory, for in-process clusters and for tests. This takes a fraction of a millisecond.
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/secret.hpp>

namespace kafka::net {

/// The content of a certificate.
struct certificate_request {
  /// Its common name. An issuer is found by its name, so two authorities should not share one.
  std::string name;
  /// The host names, wildcards and addresses for which it is valid.
  std::vector<std::string> hosts = {};
  /// Whether the certificate is a CA's, which may issue other certificates.
  bool is_authority = false;
  std::chrono::system_clock::time_point valid_from = std::chrono::sys_days(std::chrono::year(2000) / 1 / 1);
  std::chrono::system_clock::time_point valid_until = std::chrono::sys_days(std::chrono::year(2100) / 1 / 1);
};

struct made_certificate {
  /// The chain that the certificate's owner presents to peers: the certificate, then those of its issuers except the
  /// root.
  std::string chain_pem = {};
  /// PKCS#8, not encrypted.
  secret key_pem = {};
};

/// Creates a certificate for a server, a client or a CA, with an ECDSA key on P-256. Without `issuer`, the certificate
/// is self-signed. If `is_authority` is also set, it is a root CA, whose `chain_pem` peers have to trust. Errors:
/// invalid_argument for an invalid host or `issuer` and for any other failure of OpenSSL; unsupported_feature without
/// OpenSSL.
[[nodiscard]] made_certificate make_certificate(const certificate_request& request, const made_certificate* issuer,
                                                error& failure);

}  // namespace kafka::net
