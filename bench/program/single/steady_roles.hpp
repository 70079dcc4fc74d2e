// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <stop_token>
#include <string>
#include <string_view>

#include <kafka/config.hpp>

#include "bench/program/histogram.hpp"
#include "bench/program/single/steady_report.hpp"

/// The producer and the group member of `kafka-bench steady`. Each handles a first record, warms up, measures, and then
/// waits for the records that were due in that time. A role that fails before its first record throws kafka::error or
/// std::runtime_error. Later failures are in its report.
namespace kafka::bench {

class producer_link;

struct steady_load {
  std::string topic = {};
  double rate = 2000;
  double seconds = 10;
  double warm_up_seconds = 2;
  std::size_t size = 300;
  std::string payload = "json";
  std::int64_t tick_us = 1000;
  std::uint64_t seed = 1;
  /// Records that are sent as fast as possible when the measurement starts.
  std::uint64_t burst = 0;
  /// How long the first record may take, and the last ones.
  double timeout_seconds = 60;
  /// Whether the consumer warms up and measures in consumer::run, instead of polling.
  bool runs = false;
};

struct steady_context {
  /// Is filled, and the report refers to it.
  fine_histogram& latencies;
  /// Reports a step: `assigned`, `first_record` or `burst`.
  std::function<void(std::string_view name)> notify;
  /// Ends the role with the results so far.
  std::stop_token stop;
};

[[nodiscard]] steady_report produce_steadily(producer_config config, const steady_load& load,
                                             const steady_context& context);

/// `link` is null unless the parent process is the producer. `publish` gets the report before the member leaves its
/// group, which cannot be interrupted.
void consume_steadily(consumer_config config, const steady_load& load, const steady_context& context,
                      producer_link* link, const std::function<void(const steady_report& measured)>& publish);

/// Reads in share_consumer::run. The records that count are those that arrive during the measurement.
[[nodiscard]] steady_report share_steadily(consumer_config config, const steady_load& load,
                                           const steady_context& context);

}  // namespace kafka::bench
