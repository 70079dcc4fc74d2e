// SPDX-License-Identifier: Apache-2.0
// Converts certificate files and texts to the OpenSSL objects for connections. No socket, no Asio.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/secret.hpp>
#include <kafka/security.hpp>

#include "base/time.hpp"
#include "net/tls/tls_peer.hpp"

// OpenSSL's SSL_CTX. The library's headers do not include those of OpenSSL.
struct ssl_ctx_st;

namespace kafka::net {

/// The TLS settings, certificates and key of one side. Immutable, and usable for any number of connections.
class tls_context {
 public:
  /// Creates a context from a configuration; null if that fails. The error is invalid_config with the property, the
  /// file, what is wrong with it and what to do, never with a secret. Without OpenSSL it is unsupported_feature, which
  /// names KAFKA_WITH_TLS. `allows_empty_folder`: a `ca_location` that is a folder need not hold a certificate.
  [[nodiscard]] static std::shared_ptr<const tls_context> make(const security_config& config, error& failure,
                                                               tls_peer peer = tls_peer::broker,
                                                               bool allows_empty_folder = false);
  /// For a server: presents `chain_pem` with `key_pem`. With `client_ca_pem`, it requests a client certificate from
  /// these authorities. `needs_client_certificate` refuses clients without one.
  [[nodiscard]] static std::shared_ptr<const tls_context> make_server(const std::string& chain_pem,
                                                                      const secret& key_pem,
                                                                      const std::string& client_ca_pem,
                                                                      bool needs_client_certificate, error& failure);
  ~tls_context();
  tls_context(const tls_context&) = delete;
  tls_context& operator=(const tls_context&) = delete;

  [[nodiscard]] ssl_ctx_st* native() const noexcept { return context_; }
  [[nodiscard]] bool checks_host_name() const noexcept { return checks_host_name_; }
  [[nodiscard]] bool checks_certificate() const noexcept { return checks_certificate_; }
  [[nodiscard]] tls_peer peer() const noexcept { return peer_; }

 private:
  tls_context(ssl_ctx_st* context, bool checks_host_name, bool checks_certificate, tls_peer peer) noexcept
      : context_(context), checks_host_name_(checks_host_name), checks_certificate_(checks_certificate), peer_(peer) {}

  ssl_ctx_st* context_;
  bool checks_host_name_;
  bool checks_certificate_;
  tls_peer peer_;
};

/// Provides the tls_context of a client whose certificate and key files may be replaced at any time. Checks the files
/// before a connection, at most once a second unless has_changed() has found a change, and creates a new context when
/// they have changed. If the files do not match each other, because only some have been replaced yet, the old context
/// stays in use. Used on one strand.
class tls_source {
 public:
  /// `failure` says why there is no first context. The object must not be used then.
  tls_source(const security_config& config, error& failure, tls_peer peer = tls_peer::broker);
  /// Always provides this context, and looks at no file.
  explicit tls_source(std::shared_ptr<const tls_context> context);
  ~tls_source();

  /// Returns the context for a new connection. If changed files cannot be used, returns the previous context and sets
  /// `warning`, once per change. Later calls try to load the files again.
  [[nodiscard]] std::shared_ptr<const tls_context> current(steady_time now, error& warning);
  /// Whether the files have changed since current() last checked them. If so, the next call of current() checks them
  /// again, even if less than a second has passed.
  [[nodiscard]] bool has_changed();

 private:
  struct file_state;
  [[nodiscard]] std::vector<file_state> look() const;

  security_config config_;
  tls_peer peer_;
  std::shared_ptr<const tls_context> context_;
  std::vector<file_state> seen_;
  steady_time looked_at_{};
  bool has_failed_ = false;
};

}  // namespace kafka::net
