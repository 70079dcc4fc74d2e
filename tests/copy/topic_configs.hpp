// SPDX-License-Identifier: Apache-2.0
// The settings that decide which records a topic accepts and keeps, as Kafka's documentation describes them.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <kafka/fake_cluster.hpp>

namespace kafka::test {

using config_values = std::map<std::string, std::string>;

/// No drawn limit on time is shorter, so a record does not cross one while a seed runs.
inline constexpr std::int64_t hour_ms = 3'600'000;
/// The lowest max.message.bytes that is drawn.
inline constexpr std::size_t small_batch_bytes = 4000;

[[nodiscard]] config_values any_topic_configs();
[[nodiscard]] config_values any_broker_defaults();
/// For a note. Starts with a comma, unless it is empty.
[[nodiscard]] std::string text_of(const config_values& configs);

/// A topic's own and inherited settings.
[[nodiscard]] config_values configs_of(const fake_cluster& cluster, const std::string& topic);
[[nodiscard]] bool compacts(const config_values& configs);
/// The age after which the topic may delete a record. INT64_MAX: never.
[[nodiscard]] std::int64_t retention_of(const config_values& configs);
/// The keys because of which `target` removes records that `source` keeps.
[[nodiscard]] std::vector<std::string> weaker_keys(const config_values& source, const config_values& target);

[[nodiscard]] timestamp_ms wall_now();

}  // namespace kafka::test
