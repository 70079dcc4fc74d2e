// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include <kafka/fake_security.hpp>

#include "net/tls/made_certificates.hpp"
#include "net/tls/tls_context.hpp"

namespace kafka::fake {

/// The CA that signs the certificates of a cluster's servers and clients, and a second CA that nobody trusts.
/// Immutable.
class certificates {
 public:
  /// `host`: a name or address that clients connect to, in addition to localhost. Throws std::invalid_argument if this
  /// library was built without OpenSSL, as do all functions here that make certificates.
  explicit certificates(std::string host);

  [[nodiscard]] const std::string& ca_pem() const noexcept { return own_.chain_pem; }
  /// The TLS context of a listener.
  [[nodiscard]] std::shared_ptr<const net::tls_context> make_server(fake_certificate kind, fake_client_auth asks) const;
  [[nodiscard]] fake_client_certificate make_client(std::string_view name, fake_certificate kind) const;

 private:
  [[nodiscard]] net::made_certificate make(net::certificate_request wanted, fake_certificate kind) const;

  std::string host_;
  net::made_certificate own_;
  net::made_certificate foreign_;
};

}  // namespace kafka::fake
