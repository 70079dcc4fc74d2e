// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include <kafka/fake_telemetry.hpp>

namespace kafka::fake {

/// The gauges and sums in OpenTelemetry's MetricsData; other types of metrics are skipped. No value if the payload is
/// malformed, or if its names and labels, which are repeated for each point, add up to more than 16 MiB.
[[nodiscard]] std::optional<std::vector<fake_metric>> read_otlp(std::string_view payload);

}  // namespace kafka::fake
