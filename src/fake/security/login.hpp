// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include <kafka/api_key.hpp>
#include <kafka/fake_security.hpp>

#include "base/time.hpp"
#include "fake/refusal.hpp"
#include "fake/security/access_rules.hpp"
#include "fake/security/sasl_server.hpp"

namespace kafka::fake {

class cluster_state;

/// Whether the listeners require a SASL login.
[[nodiscard]] inline bool needs_login(const fake_security& security) noexcept {
  return security.protocol == security_protocol::sasl_plaintext || security.protocol == security_protocol::sasl_ssl;
}

/// The login of a connection: who the client is, and which requests are allowed before that is known. It does what
/// Kafka's SaslServerAuthenticator does, and what Kafka's network threads do when a session expires (KIP-368).
class login {
 public:
  /// The largest request before the login, like Kafka's sasl.server.max.receive.size.
  static constexpr std::size_t frame_bytes_max = 512U << 10U;

  /// `is_needed`: whether the listener requires a SASL login.
  explicit login(bool is_needed) noexcept : at_(is_needed ? stage::opening : stage::done) {}

  [[nodiscard]] const std::string& principal() const noexcept { return principal_; }
  /// From the client's certificate. A login replaces it.
  void set_principal(std::string principal) { principal_ = std::move(principal); }

  enum class admission : std::uint8_t {
    handled,
    /// Not the expected request. The response has the error ILLEGAL_SASL_STATE, and then the connection closes.
    out_of_order,
    /// The connection closes without a response, at once or after the delay for refused logins.
    closed,
    closed_late,
  };
  /// Decides what happens to a request. A handshake starts a re-authentication if the session allows one.
  [[nodiscard]] admission admit(api_key key, std::size_t frame_bytes, instant now);
  /// After SaslHandshake version 0, the client sends its tokens without request headers.
  [[nodiscard]] bool takes_bare_tokens() const noexcept { return at_ == stage::exchanging && is_bare_; }

  // --- for the handlers of ApiVersions, SaslHandshake and SaslAuthenticate

  void sent_versions() noexcept;
  /// Whether the client is logged in, or needs no login.
  [[nodiscard]] bool is_known() const noexcept { return at_ == stage::done; }
  [[nodiscard]] bool expects_handshake() const noexcept { return at_ == stage::opening || at_ == stage::handshake; }
  [[nodiscard]] bool expects_token() const noexcept { return at_ == stage::exchanging; }
  /// Starts the login with a mechanism that the cluster offers. `accounts` must outlive this.
  void begin(const std::string& mechanism, bool is_bare, const sasl_accounts& accounts, cluster_state& state);
  struct answer {
    refusal refused = {};
    std::string bytes = {};
    /// Set in the last answer; zero: unlimited.
    std::chrono::milliseconds lifetime{0};
  };
  [[nodiscard]] answer take(std::string_view token, cluster_state& state, instant now);

 private:
  enum class stage : std::uint8_t {
    opening,          // expects ApiVersions or SaslHandshake
    handshake,        // expects SaslHandshake
    exchanging,       // expects tokens
    other_mechanism,  // a re-authentication changed the mechanism: the next request closes the connection
    done,
  };

  stage at_;
  std::string principal_ = std::string(anonymous);
  std::string mechanism_;
  std::unique_ptr<sasl_server> exchange_;
  bool is_bare_ = false;
  bool is_renewal_ = false;
  steady_time expires_ = never;
  steady_time renewed_at_ = steady_time::min();
};

}  // namespace kafka::fake
