// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>

#include <kafka/fake_cluster.hpp>

#include "fake/topic_settings.hpp"

namespace kafka::fake {

/// The supported configuration keys of brokers, sorted by name. Excludes the defaults of topics
/// (`config_key::broker_name` of topic_config_keys()).
[[nodiscard]] std::span<const config_key> broker_config_keys() noexcept;

/// What is configured for one of these keys, or its default. Nothing for other names.
[[nodiscard]] std::optional<std::string> broker_value(const fake_cluster_options& options, const std::string& name);

/// The part of the brokers' configuration that group coordinators use.
struct group_settings {
  std::chrono::milliseconds initial_rebalance_delay{3000};
  std::chrono::milliseconds session_timeout_min{6000};
  std::chrono::milliseconds session_timeout_max{1'800'000};
  std::size_t size_max = 2147483647;
  std::chrono::milliseconds consumer_session_timeout{45'000};
  std::chrono::milliseconds consumer_heartbeat_interval{5000};
  std::size_t consumer_size_max = 2147483647;
};

/// The configuration of the brokers, parsed once.
struct broker_settings {
  broker_settings() = default;
  /// Throws std::invalid_argument for an unknown key or an invalid value.
  explicit broker_settings(const std::map<std::string, std::string>& configs);

  group_settings groups;
  /// The default configuration of topics, by topic key.
  config_map topic_defaults;
  /// The delay before the response to a refused login. The connection closes after that response.
  std::chrono::milliseconds failed_login_delay{100};
  std::size_t offset_metadata_bytes_max = 4096;
  /// How long a group's offsets are kept after the last commit, or after the last member left.
  std::chrono::milliseconds offsets_retention = std::chrono::hours(7 * 24);
  std::int32_t offsets_topic_partitions = 50;
  std::int32_t transactions_topic_partitions = 50;
  /// How long a partition remembers an idle producer.
  std::chrono::milliseconds producer_expiration = std::chrono::hours(24);
  std::chrono::milliseconds transactional_id_expiration = std::chrono::hours(7 * 24);
  std::chrono::milliseconds transaction_timeout_max = std::chrono::minutes(15);
  bool topics_can_be_deleted = true;
};

/// The options with `broker_configs` applied to members that have a configuration key, such as auto_create_topics.
/// Throws std::invalid_argument as broker_settings does.
[[nodiscard]] fake_cluster_options with_broker_configs(fake_cluster_options options);

}  // namespace kafka::fake
