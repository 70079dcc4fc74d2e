// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <kafka/broker_errc.hpp>
#include <kafka/language.hpp>
#include <kafka/types.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// Which metrics a fake cluster requests from its clients (KIP-714). The values are sent without validation.
struct fake_telemetry_subscription {
  /// Prefixes of metric names. `*` requests all metrics, and an empty list none.
  std::vector<std::string> metrics = {"*"};
  std::chrono::milliseconds interval = std::chrono::minutes(5);
  /// If true, sums cover the time since the previous push. If false, they cover the time since the client started.
  bool delta_temporality = true;
  /// The preferred codec comes first. Codecs that this build lacks are not offered.
  std::vector<compression> codecs = {compression::zstd, compression::lz4, compression::gzip, compression::snappy};
  /// As Kafka's telemetry.max.bytes. Applies before and after decompression.
  std::int32_t bytes_max = 1 << 20;
};

/// One data point of a pushed gauge or sum.
struct fake_metric {
  enum class type : std::uint8_t { gauge, delta_sum, cumulative_sum };

  std::string name = {};
  type kind = type::gauge;
  double value = 0;
  /// The attributes of the point and of its resource, such as `node_id` and `group_id`.
  std::map<std::string, std::string> labels = {};
  /// When the value was measured, and for a sum, since when it counts.
  timestamp_ms time = 0;
  timestamp_ms start_time = 0;
};

/// A PushTelemetry request that the cluster has handled.
struct fake_telemetry_push {
  uuid instance_id = {};
  std::string client_id = {};
  std::int32_t node = 0;
  std::chrono::steady_clock::time_point arrived = {};
  /// Whether this is the last push of a client that is closing.
  bool terminating = false;
  compression codec = compression::none;
  /// Why the push was rejected. It then has no payload and no metrics.
  broker_errc rejected = broker_errc::none;
  /// OpenTelemetry's MetricsData in the protobuf encoding, decompressed.
  std::string payload = {};
  std::vector<fake_metric> metrics = {};
};

}  // namespace kafka
KAFKA_END_EXPORTS
