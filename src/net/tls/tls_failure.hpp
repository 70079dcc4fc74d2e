// SPDX-License-Identifier: Apache-2.0
// Why a TLS connection cannot be used: OpenSSL's errors and the peer's alerts, with the settings that may help.
#pragma once

#include <string>
#include <string_view>

#include <kafka/error.hpp>

#include "net/tls/tls_peer.hpp"

// OpenSSL's SSL. The library's headers do not include those of OpenSSL.
struct ssl_st;

namespace kafka::net {

/// The state of a TLS connection at the time of a failure, which is needed to explain the failure.
struct tls_progress {
  const ssl_st* connection = nullptr;
  tls_peer peer = tls_peer::broker;
  /// The handshake is done.
  bool is_ready = false;
  /// The server has requested a client certificate.
  bool was_asked = false;
  /// The peer has sent application data, which shows that it has accepted our certificate or requires none.
  bool was_accepted = false;
  /// What is wrong with the peer's certificate.
  error objection = {};

  [[nodiscard]] std::string who() const { return std::string(name_of(peer)); }
};

/// Turns `first_error`, an entry of OpenSSL's error queue, into an error that says what went wrong.
[[nodiscard]] error explain_tls_failure(const tls_progress& at, unsigned long first_error);

/// Whether a connection that begins with these bytes uses TLS.
[[nodiscard]] bool is_tls_greeting(std::string_view greeting) noexcept;
/// The error for a peer whose first bytes, `greeting`, show that it does not use TLS.
[[nodiscard]] error explain_greeting(const tls_progress& at, std::string_view greeting);

}  // namespace kafka::net
