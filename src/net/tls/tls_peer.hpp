// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>

namespace kafka::net {

/// Describes the other side of a TLS connection, so that error messages can name it and the settings that apply to it.
struct tls_peer {
  std::string_view name;
  /// Maps the name of a setting for brokers to the corresponding setting for this peer. Null if the names are the same.
  std::string (*own_setting)(std::string_view of_brokers) = nullptr;
  /// Whether the system's CAs, if there are any, are trusted beside the configured ones.
  bool keeps_system_trust = false;

  static const tls_peer broker;
  static const tls_peer token_endpoint;
  static const tls_peer client;

  friend bool operator==(const tls_peer& left, const tls_peer& right) noexcept { return left.name == right.name; }
};

[[nodiscard]] inline std::string token_endpoint_setting(std::string_view of_brokers) {
  if (of_brokers == "security.protocol") return "sasl.oauthbearer.token.endpoint.url";
  if (of_brokers == "ssl.truststore.location") return "https.ca.location";
  return std::string(of_brokers) + " in sasl.jaas.config";
}

inline constexpr tls_peer tls_peer::broker{"the broker"};
inline constexpr tls_peer tls_peer::token_endpoint{"the token endpoint", token_endpoint_setting};
inline constexpr tls_peer tls_peer::client{"the client"};

[[nodiscard]] constexpr std::string_view name_of(const tls_peer& peer) noexcept {
  return peer.name;
}

[[nodiscard]] inline std::string setting_for(const tls_peer& peer, std::string_view of_brokers) {
  return peer.own_setting ? peer.own_setting(of_brokers) : std::string(of_brokers);
}

}  // namespace kafka::net
