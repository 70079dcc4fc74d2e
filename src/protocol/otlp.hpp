// SPDX-License-Identifier: Apache-2.0
// The payload of PushTelemetry: OpenTelemetry's MetricsData, version 1, in the protobuf encoding.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace kafka::protocol::otlp {

enum class wire_type : std::uint8_t { varint = 0, fixed64 = 1, bytes = 2, fixed32 = 5 };

/// The field numbers of metrics.proto and common.proto, as MESSAGE_FIELD.
enum field : std::uint8_t {
  data_resource_metrics = 1,
  resource_metrics_resource = 1,
  resource_metrics_scope_metrics = 2,
  resource_attributes = 1,
  scope_metrics_metrics = 2,
  metric_name = 1,
  metric_gauge = 5,
  metric_sum = 7,
  series_points = 1,  // of Gauge and Sum
  sum_temporality = 2,
  sum_is_monotonic = 3,
  point_start_time = 2,
  point_time = 3,
  point_double = 4,
  point_int = 6,
  point_attributes = 7,
  attribute_key = 1,
  attribute_value = 2,
  value_string = 1,
  value_int = 3,
};

/// The values of the sums are those of AggregationTemporality.
enum class kind : std::uint8_t { gauge = 0, delta_sum = 1, cumulative_sum = 2 };

/// A metric with one data point. Sums are monotonic.
struct point {
  std::string_view name;
  otlp::kind kind = kind::gauge;
  double value = 0;
  /// Milliseconds since 1970. Gauges have no start time.
  std::int64_t start_ms = 0;
  std::int64_t time_ms = 0;
  /// An empty key: no attribute.
  std::string_view key = {};
  std::string_view text = {};
  /// The value of the attribute if `text` is empty.
  std::int64_t number = 0;
};

/// Writes the metrics of one resource.
class writer {
 public:
  /// The result will not be larger than `bytes_max`.
  explicit writer(std::size_t bytes_max) noexcept : bytes_max_(bytes_max) {}

  /// Only before the first metric. Does nothing if `text` is empty.
  void add_resource_attribute(std::string_view key, std::string_view text);
  /// Omits the metric if there is no room for it.
  void add(const point& metric);
  /// Empty if there is no metric.
  [[nodiscard]] std::string finish() const;

 private:
  std::size_t bytes_max_;
  std::string resource_;
  std::string metrics_;
};

}  // namespace kafka::protocol::otlp
