// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "bench/program/histogram.hpp"
#include "bench/program/single/report.hpp"
#include "bench/program/stopwatch.hpp"
#include "bench/program/system/process.hpp"

namespace kafka::bench {

/// The counters of the process and its client at the start or the end of a measurement.
struct steady_sample {
  process_usage usage = {};
  /// Voluntary context switches of all threads.
  std::int64_t wakeups = 0;
  /// Produce requests of a producer, Fetch requests of a consumer.
  std::uint64_t requests = 0;
  std::uint64_t commits = 0;

  template <class Client>
  [[nodiscard]] static steady_sample of(const Client& client) {
    const auto counted = client.metrics();
    steady_sample out{process_usage::now(), voluntary_switches()};
    for (const auto& [id, broker] : counted.brokers) out.requests += broker.requests;
    if constexpr (requires { counted.commits; }) out.commits = counted.commits + counted.commits_failed;
    return out;
  }
};

/// The results of one role of `kafka-bench steady`.
struct steady_report {
  std::string_view role = {};  ///< `producer` or `consumer`
  /// Those that were due in the measured time, and were acknowledged or read. They are in `latencies`.
  std::uint64_t records = 0;
  /// Those that were due in it, but were not.
  std::uint64_t missing = 0;
  /// Those that were sent or read between `start` and `end`, which the CPU time was spent on.
  std::uint64_t records_while_measuring = 0;
  /// Those that were due before the consumer started, or are not from `steady`.
  std::uint64_t skipped = 0;
  double oldest_skipped_ms = 0;
  /// From just before the client was created until its first record was acknowledged or read.
  double first_record_ms = 0;
  /// For a member of a share group: from the time at which its first job was due until it was read.
  std::optional<double> first_wait_ms = {};
  steady_sample start = {};
  steady_sample end = {};
  resident_memory memory_at_start = {};
  resident_memory memory_at_end = {};
  /// From the time at which each record was due.
  const fine_histogram* latencies = nullptr;
  /// The first failure; empty if there was none.
  std::string error = {};
  bool interrupted = false;
};

/// The results as one line of JSON, without a line feed.
[[nodiscard]] std::string json_line(const steady_report& measured);
/// The same as a table.
[[nodiscard]] std::string table(const steady_report& measured);
/// Prints the results to standard output and what went wrong to standard error. Returns the exit code. Throws
/// std::system_error.
int finish(const steady_report& measured, bool json);

/// The progress line of a role. It has no timer, whose wakeups would be measured.
class steady_progress {
 public:
  /// `outcome` is `acknowledged` or `read`.
  steady_progress(std::string_view outcome, double seconds, bool is_wanted)
      : outcome_(outcome), seconds_(seconds), is_shown_(is_wanted && line_.is_shown()) {}

  void start_measuring() { started_ = std::chrono::steady_clock::now(); }
  void update(std::uint64_t records) {
    if (is_shown_ && line_.is_due(std::chrono::steady_clock::now())) draw(records);
  }
  void finish(std::uint64_t records) {
    if (is_shown_) draw(records);
  }

 private:
  void draw(std::uint64_t records);

  progress_line line_{0};
  std::string_view outcome_;
  double seconds_;
  bool is_shown_;
  std::optional<std::chrono::steady_clock::time_point> started_;
};

}  // namespace kafka::bench
