// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

#include <kafka/config.hpp>

#include "bench/program/histogram.hpp"
#include "bench/program/single/steady_report.hpp"

/// The producer and the group member of `kafka-bench steady`. Each handles a first record, warms up, and then measures.
/// A value begins with the time at which its record was due: nanoseconds since the epoch, in the machine's byte order.
/// Both roles throw kafka::error or std::runtime_error if they fail.
namespace kafka::bench {

struct steady_load {
  std::string topic = {};
  double rate = 2000;
  double seconds = 10;
  double warm_up_seconds = 2;
  std::size_t size = 300;
  std::int64_t tick_us = 1000;
  std::uint64_t seed = 1;
  /// Records that are sent as fast as possible when the measurement starts.
  std::uint64_t burst = 0;
  /// How long the first record may take.
  double timeout_seconds = 60;
};

/// Reports a step of a role: `assigned`, `first_record` or `burst`.
using steady_event = std::function<void(std::string_view name)>;

/// `latencies` is filled, and the report refers to it.
steady_report produce_steadily(producer_config config, const steady_load& load, fine_histogram& latencies,
                               const steady_event& notify);
steady_report consume_steadily(consumer_config config, const steady_load& load, fine_histogram& latencies,
                               const steady_event& notify);

}  // namespace kafka::bench
