// SPDX-License-Identifier: Apache-2.0
// What the values of topic settings mean.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/config_admin.hpp>

namespace kafka::cli::settings {

/// Removes the spaces around the elements of a comma-separated list.
[[nodiscard]] std::string normalized_list(std::string_view text);

/// Whether brokers read both texts alike. They report `1` as `1.0`, and `FALSE` as `false`.
[[nodiscard]] bool is_same_value(config_value_type type, std::string_view left, std::string_view right);

/// How changing a setting to another value can lose records; empty if it cannot. An unknown value may be any.
[[nodiscard]] std::string_view risk_of_change(std::string_view key, const std::optional<std::string>& before,
                                              const std::optional<std::string>& after);

/// Null if there is none.
[[nodiscard]] const config_entry* find_entry(const std::vector<config_entry>& entries, std::string_view name);

/// The value that a topic without its own gets from this broker configuration, if that tells it.
[[nodiscard]] std::optional<std::string> broker_default(const std::vector<config_entry>& broker,
                                                        const std::string& key);

}  // namespace kafka::cli::settings
