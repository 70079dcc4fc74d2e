// SPDX-License-Identifier: Apache-2.0
// Explains the steps of a diagnosis to people. Pure; diagnose.cpp performs the steps.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/diagnosis.hpp>
#include <kafka/error.hpp>
#include <kafka/security.hpp>
#include <kafka/types.hpp>

#include "protocol/api.hpp"
#include "protocol/messages/group_descriptions.hpp"
#include "protocol/messages/metadata.hpp"

namespace kafka::client {

/// The result of an attempt to use one server, up to the login.
struct server_visit {
  struct certificate {
    std::string text;
    std::int64_t days_left = 0;
    /// When the certificate becomes valid. Empty if that time has passed.
    std::string valid_from = {};
  };

  /// The id is negative for a bootstrap server; otherwise the brokers reported this address.
  node server = {};
  /// Steps that succeeded, and how long they took.
  std::map<diagnosis_step, std::chrono::microseconds> done = {};
  std::vector<std::string> addresses = {};
  /// The address that accepted the connection.
  std::string address = {};
  /// The negotiated TLS version and cipher.
  std::string tls = {};
  std::vector<certificate> certificates = {};
  protocol::api_versions versions = {};
  /// For example "SCRAM-SHA-256 as alice".
  std::string login = {};
  /// How long the login is valid; zero: for ever.
  std::chrono::milliseconds session_lifetime = std::chrono::milliseconds(0);
  /// Why no login was tried although one is configured.
  std::string login_skipped = {};

  /// The step that failed, with the error and the time that it took; none: everything worked.
  std::optional<diagnosis_step> failed = {};
  error failure = {};
  std::chrono::microseconds failed_after = std::chrono::microseconds(0);
  /// Whether authentication failed because the client could not get a token, so that the server was not involved.
  bool lacks_token = false;
};

/// `host:port`, as people write it.
[[nodiscard]] std::string address_of(const node& server);

/// A finding for each step that was tried, in order. `used`: the client's security settings.
[[nodiscard]] std::vector<finding> explain(const server_visit& visit, const security_config& used);

/// Why a step at a server failed, and what will probably fix it.
[[nodiscard]] finding explain_failure(diagnosis_step step, const node& server, const error& why,
                                      const security_config& used);

/// Why there is no token to log in to a server with.
[[nodiscard]] finding explain_missing_token(const node& server, const error& why, const security_config& used);

/// The cluster that a server belongs to. `known_cluster` is what another server reported; empty: none did.
[[nodiscard]] finding explain(const node& server, const protocol::metadata_response& cluster,
                              std::string_view known_cluster);

/// Whether any partition has fewer replicas in sync than it has replicas.
[[nodiscard]] bool lacks_replicas(const protocol::metadata_response::topic& topic) noexcept;
/// The state of a topic's partitions, and the operations that are allowed on it, as far as the broker reports them. The
/// topic is usable if it can be read or written, each partition has a leader, and `in_sync_min` replicas are in sync,
/// as producers with acks=all need them. 0: that number is not known.
[[nodiscard]] finding explain(const std::string& name, const protocol::metadata_response::topic& topic,
                              std::size_t in_sync_min = 0);
/// The operations that are allowed on a group. It is usable if it can be read.
[[nodiscard]] finding explain(const std::string& name, const protocol::describe_groups_response::group& group);
/// Why a topic or a group cannot be used.
[[nodiscard]] finding explain_refusal(diagnosis_step what, const std::string& name, const error& why);

/// The Kafka release whose API versions and features match `versions`, such as "4.4".
[[nodiscard]] std::string_view release_like(const protocol::api_versions& versions);

}  // namespace kafka::client
