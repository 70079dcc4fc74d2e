// SPDX-License-Identifier: Apache-2.0
// The statistics of a client, as JSON with librdkafka's fields.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include <librdkafka/rdkafka.h>

#include <kafka/metrics.hpp>

#include "base/time.hpp"

namespace kafka::rdkafka {

/// The values since the last statistics.
struct window {
  static constexpr std::size_t samples_max = 1024;

  void add(std::int64_t value) {
    if (samples.size() < samples_max) samples.emplace_back();
    samples[all.count % samples_max] = value;
    all.add(static_cast<std::uint64_t>(value));
  }

  summary all;
  /// The latest ones, for the percentiles.
  std::vector<std::int64_t> samples;
};

[[nodiscard]] inline std::int64_t microseconds_since(steady_time then) {
  return std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::steady_clock::now() - then).count();
}

[[nodiscard]] std::string statistics_of(rd_kafka_t& client);

}  // namespace kafka::rdkafka
