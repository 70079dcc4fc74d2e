// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/types.hpp>

#include "base/time.hpp"

namespace kafka::client {

/// Whether waiting cannot help a failed topic: the brokers do not authorize this client, or the name is invalid. All
/// other failures may pass.
[[nodiscard]] inline bool is_refusal(const error& failure) noexcept {
  return failure == broker_errc::topic_authorization_failed || failure == broker_errc::invalid_topic_exception;
}

/// One partition as of the latest metadata.
struct partition_view {
  /// The leader's node id; -1 while there is none.
  std::int32_t leader = -1;
  std::int32_t leader_epoch = -1;

  friend bool operator==(const partition_view&, const partition_view&) = default;
};

/// One topic as of the latest metadata. Partition ids are the indexes in `partitions`.
struct topic_view {
  std::string name;
  uuid id;
  std::vector<partition_view> partitions;
  /// Why the topic cannot be used at all; `partitions` then holds what was known before.
  error failure;
  /// When the request was sent whose response reported the failure.
  steady_time failure_as_of{};
  /// The same for the first of the responses in a row that denied that the topic exists.
  steady_time missing_since = never;
  /// The id and the leaders are those of a cluster that was replaced: the new one has not described the topic yet.
  bool is_of_former_cluster = false;

  /// Whether the topic is refused, or has been missing for at least `missing_max`.
  [[nodiscard]] bool is_hopeless(std::optional<std::chrono::milliseconds> missing_max) const noexcept {
    return is_refusal(failure) ||
           (missing_max && missing_since != never && failure_as_of - missing_since >= *missing_max);
  }

  friend bool operator==(const topic_view&, const topic_view&) = default;
};

/// One version of what is known of the cluster's topics. Immutable once published to other threads.
struct cluster_view {
  std::map<std::string, topic_view, std::less<>> topics;
  std::int32_t controller = -1;
  /// The rack of each broker, by node id; null while no broker has one. Copies of the view share it.
  std::shared_ptr<const std::map<std::int32_t, std::string>> racks;
  /// Increases with every successful metadata response, even if it changes nothing. A machine that found the view wrong
  /// stores this version and waits for a higher one.
  std::uint64_t version = 1;
  /// Empty until a broker has reported it.
  std::string cluster_id = {};
  /// How often another cluster has taken the place of the client's. Offsets have a meaning only under one such number.
  /// A cluster with another id but the same topic ids has the same logs, and does not count.
  std::uint64_t cluster_number = 0;

  [[nodiscard]] const topic_view* find(std::string_view topic) const {
    const auto found = topics.find(topic);
    return found == topics.end() ? nullptr : &found->second;
  }
  [[nodiscard]] const topic_view* find(const uuid& id) const {
    for (const auto& [name, topic] : topics) {
      if (topic.id == id) return &topic;
    }
    return nullptr;
  }
  [[nodiscard]] const partition_view* find(std::string_view topic, std::int32_t partition) const {
    const topic_view* found = find(topic);
    if (!found || partition < 0 || static_cast<std::size_t>(partition) >= found->partitions.size()) return nullptr;
    return &found->partitions[static_cast<std::size_t>(partition)];
  }
};

}  // namespace kafka::client
