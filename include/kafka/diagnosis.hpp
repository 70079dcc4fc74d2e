// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <stop_token>
#include <string>
#include <string_view>

#include <kafka/config.hpp>
#include <kafka/error.hpp>
#include <kafka/language.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// The steps by which a client connects to a cluster, in this order.
enum class diagnosis_step : std::uint8_t {
  name,          ///< Resolving the server's host name.
  tcp,           ///< The connection to the first address that accepts it.
  tls,           ///< The TLS version and cipher that both sides agree on.
  certificate,   ///< One finding per certificate of the server, its own first.
  api_versions,  ///< The ApiVersions exchange, which shows the broker's approximate Kafka version.
  login,         ///< SASL: mechanism, user, and how long the session is valid.
  metadata,      ///< The cluster, and the addresses that its brokers advertise.
  topic,         ///< What this client may do with the topic.
  group,         ///< What this client may do with the group.
};

/// "name", "tcp", "tls", "certificate", "api_versions", ...
[[nodiscard]] std::string_view to_string(diagnosis_step step) noexcept;

enum class verdict : std::uint8_t {
  ok,
  warning,  ///< Works, but perhaps not for every client or not for long.
  failed,
  skipped,  ///< Not tried; the text gives the reason.
};

/// "ok", "warning", "failed", "skipped".
[[nodiscard]] std::string_view to_string(verdict outcome) noexcept;

/// The result of one step of diagnose().
struct finding {
  diagnosis_step step{};
  /// `host:port` of the server, or the name of the topic or group.
  std::string subject = {};
  kafka::verdict verdict = kafka::verdict::ok;
  /// One human-readable line. Never contains a secret. Parts of it come from brokers and certificates, and are
  /// therefore untrusted.
  std::string text = {};
  /// The most likely fix, in one sentence. Empty if there is nothing to fix.
  std::string mend = {};
  /// How long the step took. Zero if it was not timed, as for a certificate or the topic.
  std::chrono::microseconds time{0};

  friend bool operator==(const finding&, const finding&) = default;
};

struct diagnosis_options {
  /// Also checks what the client may do with this topic and this group. Empty: no check.
  std::string topic = {};
  std::string group = {};
  /// Stops the diagnosis early. diagnose() then returns false.
  std::stop_token stop = {};
};

/// Connects as a client with this configuration would: first to each bootstrap server, then to each address that the
/// brokers advertise, one after the other. Calls `report` on the calling thread while the diagnosis runs; the steps of
/// connecting to a server are reported together, when that attempt has ended. Changes nothing in the cluster, except
/// that looking up a group's coordinator can make the brokers create `__consumer_offsets`. Rejected credentials are not
/// retried on any other server, because that could lock the account.
///
/// Each step at each server may take `connection.connect_timeout`, and the whole diagnosis may take `api_timeout`.
/// Returns whether such a client would work: at least one bootstrap server works, every advertised address works, and
/// the topic and the group are usable. Throws kafka::error for a configuration that no client accepts.
bool diagnose(const admin_config& config, const diagnosis_options& options,
              const std::function<void(const finding& found)>& report);

}  // namespace kafka
KAFKA_END_EXPORTS
