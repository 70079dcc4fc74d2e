// SPDX-License-Identifier: Apache-2.0
// With `steady --role both`, the consumer is a child process, so that each role has its own CPU time and memory. These
// are the two ends of its standard input and output.
//
// The parent writes the files of the configuration, because a pipe can be read only once; then the producer's totals;
// then "stop", if the child shall not wait for long. The end of the input also stops the child. The child writes
// "ready" when the producer may start. The parent prints all its other lines.
#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "cli/system/child_program.hpp"
#include "cli/system/descriptors.hpp"

namespace kafka::bench {

/// The hidden option that makes `steady` that child.
inline constexpr const char* child_flag = "--child-of-producer";

/// Of the records in the producer's measurement.
struct producer_totals {
  std::uint64_t due = 0;
  std::uint64_t acknowledged = 0;
};

/// The parent's end. Not thread-safe. The functions throw std::system_error.
class consumer_process {
 public:
  /// `arguments` follow the name of the program.
  consumer_process(std::vector<std::string> arguments, const std::map<std::string, std::string>& files);

  /// Returns false if the child ends or a stop is requested first.
  [[nodiscard]] bool await_ready(const std::stop_token& stop);
  /// Prints the child's lines until a stop is requested. Returns false if the child ends first.
  bool forward(const std::stop_token& stop);
  /// Sends the totals, prints the child's results and returns its exit code. A stop request is passed on.
  [[nodiscard]] int finish(producer_totals totals, const std::stop_token& stop);

 private:
  bool exchange(const std::stop_token& stop, bool until_ready);

  cli::child_program child_;
  std::string unsent_;
  std::string received_;
  bool is_ready_ = false;
};

/// The child's end.
class producer_link {
 public:
  /// Reads the files. Throws std::runtime_error if the input ends first.
  explicit producer_link(std::map<std::string, std::string>& files);
  producer_link(const producer_link&) = delete;
  producer_link& operator=(const producer_link&) = delete;
  ~producer_link();

  /// Reads the rest on a thread, which requests the stop that the parent asks for.
  void listen(std::stop_source stop);
  static void report_ready();
  /// Nothing while the producer runs. Thread-safe.
  [[nodiscard]] std::optional<producer_totals> totals() const;

 private:
  bool read_more();
  std::optional<std::string> read_line();
  std::string read_text();

  std::string input_;
  cli::stop_event destroyed_;
  mutable std::mutex mutex_;
  std::optional<producer_totals> totals_;
  std::jthread thread_;
};

}  // namespace kafka::bench
