// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "bench/program/histogram.hpp"
#include "bench/program/stopwatch.hpp"

namespace kafka::bench {

/// The results of a benchmark that sends or reads records.
struct report {
  std::string_view benchmark = {};
  /// What happened to the counted records: `acknowledged`, `read` or `accepted`.
  std::string_view outcome = "acknowledged";
  std::uint64_t records = 0;  ///< acknowledged, or read
  std::uint64_t failed = 0;   ///< refused, failed, or not read
  std::uint64_t bytes = 0;    ///< of the keys and values of the counted records
  process_usage used = {};
  const histogram* latencies = nullptr;
  /// From the start of the measurement to the first record.
  std::optional<double> first_record_ms = {};
  /// The sum of all inspected bytes.
  std::optional<std::uint64_t> checksum = {};
  /// The first failure; empty if there was none.
  std::string error = {};
  /// A signal ended the benchmark. Records that it did not get to are not counted as failed.
  bool interrupted = false;
  /// CPU times, with --thread-times.
  std::optional<double> busiest_thread_seconds = {};
  std::optional<double> longest_send_seconds = {};
  /// With --commit-each.
  struct commit_counts {
    std::uint64_t requests;
    std::uint64_t failed;
  };
  std::optional<commit_counts> commits = {};
};

/// The results as one line of JSON, without a line feed.
[[nodiscard]] std::string json_line(const report& measured);
/// The same as a table for humans.
[[nodiscard]] std::string table(const report& measured);

/// Writes to standard output and flushes it. Returns false and sets errno if that fails.
[[nodiscard]] bool try_print_now(const std::string& text);
/// The same, but throws std::system_error.
void print_now(const std::string& text);
/// Prints a line to standard error. `text` may contain what a broker sent.
void print_failure(std::string_view benchmark, std::string_view text);

/// Prints the results to standard output and the error to standard error. Returns the exit code.
int finish(const report& measured, bool json);

/// A progress line on standard error that is rewritten in place. Prints nothing if standard error is not a terminal.
class progress_line {
 public:
  /// A total of 0 is unknown.
  explicit progress_line(std::uint64_t records_total);
  progress_line(const progress_line&) = delete;
  progress_line& operator=(const progress_line&) = delete;
  /// Ends the line, so that its last state stays on the screen.
  ~progress_line();

  void update(std::uint64_t records, std::chrono::steady_clock::time_point now);

  [[nodiscard]] bool is_shown() const noexcept { return shown_; }
  /// Whether the line is shown and old enough to be replaced.
  [[nodiscard]] bool is_due(std::chrono::steady_clock::time_point now) const noexcept { return shown_ && now >= next_; }
  void draw(const std::string& text, std::chrono::steady_clock::time_point now);

 private:
  bool shown_;
  bool drawn_ = false;
  std::uint64_t total_;
  std::chrono::steady_clock::time_point started_;
  std::chrono::steady_clock::time_point next_;
};

}  // namespace kafka::bench
