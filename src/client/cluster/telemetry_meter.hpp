// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>

#include <kafka/api_key.hpp>
#include <kafka/metrics.hpp>
#include <kafka/types.hpp>

#include "base/time.hpp"
#include "client/cluster/telemetry_source.hpp"

namespace kafka::client {

/// Measures the metrics that a client pushes, and encodes them under the names of the Java client. Pure. Averages,
/// maxima and rates cover the time since the last push.
class telemetry_meter {
 public:
  enum counter : std::uint8_t {
    connections,
    records,
    record_errors,
    unbatched_failures,  ///< A part of record_errors.
    record_retries,
    bytes,
    fetches,
    commits,
    heartbeats,
    rebalances,
    rebalance_us,
    handling_us,
    acknowledgements,
    acknowledgement_errors,
    counter_count,
  };
  /// Times are in microseconds.
  enum sample : std::uint8_t {
    latency,  ///< The latency of Produce, Fetch and ShareFetch requests.
    throttle_time,
    queue_time,
    batch_size,
    commit_latency,
    rebalance_latency,
    sample_count,
  };

  telemetry_meter(steady_time now, timestamp_ms wall) : start_ms_(wall), reported_{{}, now, wall} {}

  void on_response(std::int32_t node_id, api_key key, steady_time::duration took, std::int32_t throttle_ms);
  void add(counter which, std::uint64_t amount) noexcept { counts_[which] += amount; }
  void add(sample which, std::uint64_t value) noexcept { samples_[which].add(value); }
  void add(sample which, steady_time::duration time) noexcept;
  void on_rebalance(steady_time::duration took) noexcept;
  void set_assigned_partitions(std::size_t count) noexcept { assigned_partitions_ = count; }

  struct request {
    /// Prefixes of metric names; `*` stands for all.
    std::span<const std::string> prefixes;
    bool delta = true;
    /// Metrics that do not fit are omitted, those per broker first.
    std::size_t bytes_max = 0;
    std::uint64_t connections_created = 0;
    steady_time now;
    timestamp_ms wall = 0;
  };
  /// Returns the payload of a push, and starts the next interval.
  [[nodiscard]] std::string collect(const telemetry_source& source, const request& wanted);
  /// Call this if no broker has accepted the last payload. The next payload then includes the growth of that payload's
  /// counters. Its averages and maxima are lost.
  void roll_back() noexcept { reported_ = reported_before_; }

 private:
  using counters = std::array<std::uint64_t, counter_count>;
  struct checkpoint {
    counters counts{};
    steady_time at;
    timestamp_ms wall = 0;
  };
  class payload;

  timestamp_ms start_ms_;
  counters counts_{};
  checkpoint reported_;
  checkpoint reported_before_;
  std::array<summary, sample_count> samples_{};
  std::map<std::int32_t, summary> node_latencies_;
  std::size_t assigned_partitions_ = 0;
};

}  // namespace kafka::client
