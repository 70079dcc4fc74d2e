// SPDX-License-Identifier: Apache-2.0
// The configurations of groups, client metrics and loggers: the cluster keeps and describes them. Only those of share
// groups have an effect.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include <kafka/broker_errc.hpp>

#include "fake/broker_settings.hpp"

namespace kafka::fake {

/// The numbers of the protocol.
enum class kept_resource : std::int8_t { logger = 8, client_metrics = 16, group = 32 };

/// The resource with this number, if a broker of this version has it and it is one of these.
[[nodiscard]] std::optional<kept_resource> kept_resource_of(std::int8_t type, std::string_view broker_version) noexcept;

/// All keys of such a resource, sorted by name.
[[nodiscard]] std::span<const config_key> kept_config_keys(kept_resource type) noexcept;
/// What DescribeConfigs calls the source of a value that was set.
[[nodiscard]] std::int8_t source_number(kept_resource type) noexcept;

struct kept_config_problem {
  broker_errc code = broker_errc::none;
  std::string message;
};
/// Why a broker refuses this value, or this name; no code if it does not. Without a value only the name counts.
[[nodiscard]] kept_config_problem check_kept_config(kept_resource type, std::string_view name,
                                                    const std::optional<std::string>& value,
                                                    const fake_cluster_options& options);

}  // namespace kafka::fake
