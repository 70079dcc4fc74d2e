// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <stop_token>
#include <string>
#include <thread>

#include "cli/system/descriptors.hpp"
#include "cli/system/signal_listener.hpp"

namespace kafka::cli {

/// Handles SIGINT (Ctrl-C), SIGTERM and SIGHUP (unless `nohup` ignores it) on a thread of its own, so that a command
/// can stop waiting and close in order. Ignores SIGPIPE, because writing to a closed pipe reports an error anyway.
/// Construct this before any other thread starts, so that all threads inherit the blocked signals, and on the thread
/// that writes the output.
///
/// After one signal, the process ends within five seconds, whatever it waits for:
/// - after output_patience, standard output is closed if a thread still cannot write to it,
/// - after closing_patience, `late()` requests a stop, and closing steps have no time left,
/// - after process_patience, the process prints its last words and exits.
/// A second signal ends it at once, unless it comes within repetition_time and so counts as the first: timeout(1) sends
/// its signal to the command and then to its process group, and the command gets both.
class interrupts {
 public:
  static constexpr std::chrono::milliseconds output_patience{1500};
  static constexpr std::chrono::milliseconds closing_patience{3000};
  static constexpr std::chrono::milliseconds process_patience{4500};
  static constexpr std::chrono::milliseconds repetition_time{500};

  interrupts();
  interrupts(const interrupts&) = delete;
  interrupts& operator=(const interrupts&) = delete;
  ~interrupts();

  /// Whether a signal that arrives at `now` only repeats the one that arrived at `first`.
  [[nodiscard]] static constexpr bool is_repetition(std::chrono::steady_clock::time_point first,
                                                    std::chrono::steady_clock::time_point now) noexcept {
    return now - first < repetition_time;
  }

  /// The signal that arrived, or 0.
  [[nodiscard]] int signal() const noexcept { return signal_.load(std::memory_order_acquire); }
  explicit operator bool() const noexcept { return signal() != 0; }
  /// Is set after a signal or end_waiting().
  [[nodiscard]] const stop_event* stop() const noexcept { return &stop_; }
  /// Returns after a signal.
  void wait() const;
  /// The same, but returns at `until` at the latest, and also after end_waiting().
  void wait_until(std::chrono::steady_clock::time_point until) const;
  /// Ends all current and later waits for input or for a time, without a signal. Thread-safe.
  void end_waiting() noexcept;
  /// Whether a signal arrived or end_waiting() was called.
  [[nodiscard]] bool waiting_ended() const noexcept { return waiting_ended_; }

  /// How long a step of closing may still take: closing_patience without a signal, less after one, never 0.
  [[nodiscard]] std::chrono::milliseconds closing_time() const noexcept;
  /// Requests a stop closing_patience after the signal. It ends calls that are worth waiting for until then, such as a
  /// commit.
  [[nodiscard]] std::stop_token late() const noexcept { return late_.get_token(); }
  /// Whether standard output was closed because its reader did not read.
  [[nodiscard]] bool output_closed() const noexcept { return output_closed_; }
  /// Sets what the process prints to standard error if it does not end in time after a signal. `words` is called on the
  /// signal's thread. Empty: a general text.
  void set_last_words(std::function<std::string()> words);

  /// While it exists, a signal calls its `wake` (with several guards, that of the innermost). The call comes from
  /// another thread, or from the guard's destructor if that runs first. If a signal arrived before, the constructor
  /// calls `wake`. There is no call after the destructor.
  class guard {
   public:
    guard(interrupts& owner, std::function<void()> wake);
    guard(const guard&) = delete;
    guard& operator=(const guard&) = delete;
    ~guard();

   private:
    interrupts& owner_;
    std::function<void()> outer_;
  };

 private:
  void run();
  void wake();
  /// Makes every write to standard output fail, including one that waits, unless the reader has made room.
  void close_output();
  [[noreturn]] void leave();

  std::atomic<int> signal_{0};
  std::atomic<std::chrono::steady_clock::time_point> came_{};
  std::atomic<bool> ended_{false};
  std::atomic<bool> waiting_ended_{false};
  std::atomic<bool> output_closed_{false};
  stop_event stop_;
  signal_listener listener_;
  /// For wait() and wait_until().
  mutable std::mutex waiting_mutex_;
  mutable std::condition_variable waiting_changed_;
  std::stop_source late_;
  std::mutex mutex_;
  std::function<void()> wake_;
  bool woken_ = false;
  /// Guards `last_words_`.
  std::mutex words_mutex_;
  std::function<std::string()> last_words_;
  std::thread thread_;
};

}  // namespace kafka::cli
