// SPDX-License-Identifier: Apache-2.0
// Turns the results of a diagnosis's steps into findings with advice for the user. Does no IO; diagnose.cpp performs
// the steps.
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

/// The result of an attempt to connect to one server, from the DNS lookup up to and including authentication.
struct server_visit {
  struct certificate {
    std::string text;
    std::int64_t days_left = 0;
    /// When the certificate becomes valid. Empty if that time has passed.
    std::string valid_from = {};
  };

  /// The server that was tried. Its id is negative for a bootstrap server; otherwise the cluster has advertised this
  /// address.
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
  /// The SASL mechanism and the user, such as "SCRAM-SHA-256 as alice".
  std::string login = {};
  /// The SASL session lifetime that the broker has reported; zero: no limit.
  std::chrono::milliseconds session_lifetime = std::chrono::milliseconds(0);
  /// Why authentication was not attempted although SASL is configured.
  std::string login_skipped = {};

  /// The step that failed, with the error and the time that it took; none: everything worked.
  std::optional<diagnosis_step> failed = {};
  error failure = {};
  std::chrono::microseconds failed_after = std::chrono::microseconds(0);
  /// Whether authentication failed because the client could not get a token, so that the server was not involved.
  bool lacks_token = false;
};

/// The server's address as `host:port`, with an IPv6 address in brackets.
[[nodiscard]] std::string address_of(const node& server);

/// A finding for each step that was tried, in order. There is none for resolving a host that is already an IP address.
/// `used`: the client's security settings.
[[nodiscard]] std::vector<finding> explain(const server_visit& visit, const security_config& used);

/// Why a step at a server failed, and what will probably fix it.
[[nodiscard]] finding explain_failure(diagnosis_step step, const node& server, const error& why,
                                      const security_config& used);

/// The finding for a client that could not get a token or Kerberos ticket with which to authenticate to `server`.
[[nodiscard]] finding explain_missing_token(const node& server, const error& why, const security_config& used);

/// The finding for a server's Metadata response. It fails if the response lists no brokers, or has a cluster id other
/// than `known_cluster`, the id that an earlier server reported; empty: no id is known.
[[nodiscard]] finding explain(const node& server, const protocol::metadata_response& cluster,
                              std::string_view known_cluster);

/// Whether any partition has fewer replicas in sync than it has replicas.
[[nodiscard]] bool lacks_replicas(const protocol::metadata_response::topic& topic) noexcept;
/// The state of a topic's partitions, and the operations that are allowed on it, as far as the broker reports them. The
/// topic is usable if it can be read or written, each partition has a leader, and each partition has `in_sync_min`
/// in-sync replicas, or all its replicas if it has fewer. `in_sync_min` is the topic's min.insync.replicas; 0: unknown.
[[nodiscard]] finding explain(const std::string& name, const protocol::metadata_response::topic& topic,
                              std::size_t in_sync_min = 0);
/// The finding for the user's permissions on a group. It fails if the group could not be described, or if the broker
/// reports that the Read permission is missing.
[[nodiscard]] finding explain(const std::string& name, const protocol::describe_groups_response::group& group);
/// The finding for the error `why`, which has prevented describing the topic or group `name`.
[[nodiscard]] finding explain_refusal(diagnosis_step what, const std::string& name, const error& why);

/// The Kafka release whose API versions and features match `versions`, such as "4.4".
[[nodiscard]] std::string_view release_like(const protocol::api_versions& versions);

}  // namespace kafka::client
