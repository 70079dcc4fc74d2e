// SPDX-License-Identifier: Apache-2.0
// What client and broker exchange before requests may be sent. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <variant>

#include <kafka/api_key.hpp>
#include <kafka/error.hpp>

#include "base/error_parts.hpp"
#include "base/shared_bytes.hpp"
#include "base/time.hpp"
#include "net/sasl/sasl.hpp"
#include "protocol/api.hpp"
#include "protocol/codec.hpp"
#include "protocol/version_limits.hpp"

namespace kafka::net {

/// What is remembered about one endpoint between connections. Some services reset the connection if the client requests
/// the newest version of ApiVersions, so only a later connection can try an older one. The versions that a broker
/// supports are never remembered.
struct handshake_memory {
  /// Consecutive connections that ended while a version above 0 was unanswered. Connections that were open at the same
  /// time count once.
  unsigned resets = 0;
  steady_time last_reset{};
  /// Whether a request was ever answered here.
  bool worked = false;
  /// Consecutive connections that ended at their first request, while none was ever answered. Brokers that expect a
  /// login do that, but so do proxies whose broker restarts: the handshake asks which it is.
  unsigned unheard = 0;
};

/// The broker that a connection is meant for (KIP-1242), if the client knows it. Brokers accept either both fields or
/// none.
struct broker_identity {
  std::string cluster_id;     // empty: not known
  std::int32_t node_id = -1;  // negative: not known, as for bootstrap servers
  /// Whether the check is worth a round trip: after a login, or if the client has to compare the cluster id itself.
  bool verifies_cluster = false;
};

/// A login that is about to start.
struct login_attempt {
  std::string mechanism;
  /// Null: no login.
  std::unique_ptr<sasl_login> machine;
  /// Brokers close connections whose login has expired. The next login is due after this part of its lifetime.
  double renew_at = 0.9;
  /// When the credentials expire; the epoch if that is unknown.
  std::chrono::system_clock::time_point expires = {};
};

/// Converts `text` to a valid client software name or version (KIP-511): letters, digits, dots and dashes, with a
/// letter or digit at both ends; "unknown" if nothing remains.
[[nodiscard]] std::string sanitised_software_text(std::string_view text);

/// The steps before a connection is ready: ApiVersions, then the login if there is one. The login can be repeated on a
/// ready connection (KIP-368).
///
/// The client requests ApiVersions in the highest version that has something to say. A broker that does not support
/// that version responds in version 0 with error 35, and may name its highest version. A broker that does not accept
/// the software name responds with error 42. Some brokers reset the connection. A broker other than the intended one
/// responds with REBOOTSTRAP_REQUIRED: the address now belongs to another broker. Brokers before 4.4 do not check that,
/// and bootstrap servers cannot. If the client verifies their cluster, it ends with a Metadata request without topics,
/// and fails with the same error if the response names another cluster.
///
/// If a client without a login keeps losing connections at their first request, it sends SaslHandshake with a mechanism
/// that does not exist. A listener that expects a login responds with its mechanisms; any other one responds with
/// ILLEGAL_SASL_STATE and keeps the connection open.
class handshake {
 public:
  /// A request to send. The body of its response goes to answered().
  struct question {
    api_key key{};
    std::int16_t version = 0;
    protocol::encoded_message body;
  };
  /// What comes next: a request, the end of the handshake (with the versions that the broker supports), or an error.
  using step = std::variant<question, protocol::api_versions, error>;

  /// `memory` belongs to the endpoint and must outlive this. A broker counts as supporting nothing above `limits`.
  handshake(std::string_view software_name, std::string_view software_version, handshake_memory& memory,
            broker_identity meant = {}, protocol::version_limits limits = {});

  /// `login` starts when the versions are known.
  [[nodiscard]] step start(steady_time now, login_attempt login = {});
  /// Returns the login, which must not have begun, for another start().
  [[nodiscard]] login_attempt release_login() noexcept { return std::move(login_); }
  /// Logs in again after the handshake. Ends with the same versions.
  [[nodiscard]] step log_in_again(login_attempt login);
  [[nodiscard]] step answered(const shared_bytes& body, steady_time now);

  /// The connection ended during the handshake; `reason` is empty if the peer closed it in order. Remembers this, and
  /// returns the probable cause ("" if there is nothing to say).
  [[nodiscard]] std::string_view lost(std::error_code reason, steady_time now);

  /// Whether a request of the login is unanswered or was refused.
  [[nodiscard]] bool is_logging_in() const noexcept { return state_ == state::mechanism || state_ == state::login; }
  /// The versions that the broker supports. Known before the login starts.
  [[nodiscard]] const protocol::api_versions& versions() const noexcept { return versions_; }
  /// How long the broker reads nothing after its last answer, because of a quota. Returned once.
  [[nodiscard]] std::chrono::milliseconds take_pause() noexcept {
    return std::exchange(pause_, std::chrono::milliseconds(0));
  }
  /// How long the last login is valid; zero: without limit.
  [[nodiscard]] std::chrono::milliseconds session_lifetime() const noexcept { return session_lifetime_; }

 private:
  enum class state : std::uint8_t { idle, api_versions, login_check, mechanism, login, cluster_check, finished };

  [[nodiscard]] step ask_api_versions(std::int16_t version);
  [[nodiscard]] step ask_lower_version(const shared_bytes& body);
  [[nodiscard]] step take_versions(const shared_bytes& body, steady_time now);
  [[nodiscard]] step ask_for_mechanism(state next, std::string mechanism);
  [[nodiscard]] step take_login_check(const shared_bytes& body);
  [[nodiscard]] step take_mechanism(const shared_bytes& body);
  [[nodiscard]] step send_login(const secret& message);
  [[nodiscard]] step take_login(const shared_bytes& body);
  /// The last step but for verifying the cluster.
  [[nodiscard]] step finish();
  [[nodiscard]] step take_cluster(const shared_bytes& body);
  [[nodiscard]] step refused_login(std::string_view why, remedy mend = remedy::none,
                                   std::string_view advice = {}) const;
  [[nodiscard]] step fail(error why);
  void forget_resets() noexcept { memory_.resets = 0; }

  std::string software_name_;
  std::string software_version_;
  handshake_memory& memory_;
  broker_identity meant_;
  protocol::version_limits limits_;
  state state_ = state::idle;
  std::int16_t version_ = 0;
  bool answered_ = false;
  steady_time started_{};
  login_attempt login_;
  protocol::api_versions versions_;
  std::chrono::milliseconds session_lifetime_{0};
  std::chrono::milliseconds pause_{0};
};

}  // namespace kafka::net
