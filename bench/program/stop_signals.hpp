// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>

#include "cli/system/signal_listener.hpp"

namespace kafka::bench {

/// Turns Ctrl-C, SIGTERM and SIGHUP into a stop request, so that a benchmark can report what it has measured. Unlike
/// kafka-cli, it sets no deadline, because deleting many topics takes its time. A second signal ends the process at
/// once. Construct it before any other thread starts; only one may exist.
class stop_signals {
 public:
  stop_signals();
  stop_signals(const stop_signals&) = delete;
  stop_signals& operator=(const stop_signals&) = delete;
  ~stop_signals();

  explicit operator bool() const noexcept { return signal_ != 0; }
  /// Its callbacks run on a thread of this class. They must not block.
  [[nodiscard]] std::stop_token token() const noexcept { return source_.get_token(); }
  /// 128 plus the number of the signal, or `otherwise` if none has arrived.
  [[nodiscard]] int exit_code(int otherwise) const noexcept { return *this ? 128 + signal_ : otherwise; }
  /// Sets what a second signal prints to standard error.
  void set_last_words(std::string words);

 private:
  void listen();

  cli::signal_listener listener_;
  std::atomic<int> signal_{0};
  std::stop_source source_;
  std::mutex mutex_;
  std::string last_words_;
  std::thread thread_;
};

}  // namespace kafka::bench
