// SPDX-License-Identifier: Apache-2.0
#include "bench/program/stop_signals.hpp"

#include <chrono>
#include <utility>

#include "cli/session/interrupts.hpp"

namespace kafka::bench {

stop_signals::stop_signals() : thread_([this] { listen(); }) {}

stop_signals::~stop_signals() {
  listener_.cancel(thread_);
  thread_.join();
}

void stop_signals::set_last_words(std::string words) {
  const std::lock_guard lock(mutex_);
  last_words_ = std::move(words);
}

void stop_signals::listen() {
  std::chrono::steady_clock::time_point first;
  for (int number = 0; (number = listener_.next(std::nullopt)) != cli::signal_listener::cancelled;) {
    if (number == cli::signal_listener::timed_out) continue;
    const auto now = std::chrono::steady_clock::now();
    if (signal_ == 0) {
      first = now;
      signal_ = number;
      source_.request_stop();
    } else if (!cli::interrupts::is_repetition(first, now)) {
      const std::lock_guard lock(mutex_);
      cli::exit_at_once(128 + number, last_words_);
    }
  }
}

}  // namespace kafka::bench
