// SPDX-License-Identifier: Apache-2.0
// Finds the coordinators that a small cluster can never start, because it cannot create their internal topics.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include <kafka/diagnosis.hpp>
#include <kafka/types.hpp>

#include "protocol/messages/configs.hpp"

namespace kafka::client {

/// Kafka's default replication factor of internal topics.
inline constexpr std::size_t internal_topic_replicas = 3;

/// Builds a request that shows whether the internal topics exist, and how the broker that receives it would create
/// them. It names all `brokers`, because a broker describes only itself. A Metadata request would not do, because old
/// brokers create any internal topic that it names.
[[nodiscard]] protocol::describe_configs_request ask_about_internal_topics(const std::vector<node>& brokers);

struct missing_coordinators {
  /// A warning for each internal topic that does not exist and needs more brokers than the cluster has. The topic for
  /// share groups counts only if the cluster has enabled them.
  std::vector<finding> warnings;
  bool of_groups = false;
};

/// Evaluates the response to ask_about_internal_topics(). Finds nothing if the user may not describe the settings.
/// `server` is the subject of the findings.
[[nodiscard]] missing_coordinators explain_internal_topics(const protocol::describe_configs_response& response,
                                                           std::size_t brokers, bool has_share_groups,
                                                           const std::string& server);

}  // namespace kafka::client
