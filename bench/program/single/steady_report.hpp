// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "bench/program/histogram.hpp"
#include "bench/program/stopwatch.hpp"

namespace kafka::bench {

/// The counters of the process and its client at the start or the end of a measurement.
struct steady_sample {
  process_usage usage = {};
  /// Voluntary context switches of all threads.
  std::int64_t wakeups = 0;
  /// Produce requests of a producer, Fetch requests of a consumer.
  std::uint64_t requests = 0;

  [[nodiscard]] static steady_sample now(std::uint64_t requests);
};

/// The resident memory of the process in KiB; zero where /proc does not report it.
struct resident_memory {
  std::int64_t kib = 0;
  /// Unlike getrusage's, this peak does not include the memory of the parent process.
  std::int64_t peak_kib = 0;

  [[nodiscard]] static resident_memory now();
};

/// The results of one role of `kafka-bench steady`.
struct steady_report {
  std::string_view role = {};  ///< `producer` or `consumer`
  std::uint64_t records = 0;
  /// From just before the client was created until its first record was acknowledged or read.
  double first_record_ms = 0;
  steady_sample start = {};
  steady_sample end = {};
  resident_memory memory_at_start = {};
  resident_memory memory_at_end = {};
  /// From the time at which each record was due.
  const fine_histogram* latencies = nullptr;
};

/// The results as one line of JSON, without a line feed.
[[nodiscard]] std::string json_line(const steady_report& measured);
/// The same as a table.
[[nodiscard]] std::string table(const steady_report& measured);

}  // namespace kafka::bench
