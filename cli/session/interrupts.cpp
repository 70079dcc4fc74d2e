// SPDX-License-Identifier: Apache-2.0
#include "cli/session/interrupts.hpp"

#include <algorithm>
#include <optional>
#include <utility>

namespace kafka::cli {
namespace {

using clock = std::chrono::steady_clock;

}  // namespace

interrupts::interrupts() {
  thread_ = std::thread([this] { run(); });
}

interrupts::~interrupts() {
  ended_ = true;
  listener_.cancel(thread_);
  thread_.join();
}

void interrupts::run() {
  std::thread waking;
  std::optional<clock::time_point> next;
  bool output_checked = false;
  while (!ended_) {
    const int number = listener_.next(next);
    if (number == signal_listener::cancelled) continue;
    if (number != signal_listener::timed_out) {
      const clock::time_point now = clock::now();
      if (signal_.load() != 0) {
        if (is_repetition(came_, now)) continue;
        exit_at_once(128 + number);
      }
      came_ = now;
      next = now + output_patience;
      signal_.store(number, std::memory_order_release);
      end_waiting();
      // `wake` may close a client and take seconds. It runs on another thread, so that this one can handle a second
      // signal.
      waking = std::thread([this] {
        const std::lock_guard lock(mutex_);
        wake();
      });
    } else if (!std::exchange(output_checked, true)) {
      close_output();
      next = came_.load() + closing_patience;
    } else if (!late_.stop_requested()) {
      late_.request_stop();
      next = came_.load() + process_patience;
    } else {
      // Join the thread if it is done, because the thread sanitizer reports it as a leak otherwise.
      if (std::unique_lock lock(mutex_, std::try_to_lock); lock && waking.joinable()) {
        lock.unlock();
        waking.join();
      }
      leave();
    }
  }
  if (waking.joinable()) waking.join();
}

/// The caller holds `mutex_`.
void interrupts::wake() {
  if (!std::exchange(woken_, true) && wake_) std::exchange(wake_, {})();
}

void interrupts::close_output() {
  // If there is room, the reader has read, and it gets the rest.
  if (!signal_listener::output_is_full()) return;
  output_closed_ = true;
  listener_.close_output();
}

void interrupts::leave() {
  std::string words;
  {
    const std::lock_guard lock(words_mutex_);
    if (last_words_) words = last_words_();
  }
  if (words.empty()) words = "interrupted: timed out waiting for pending operations to finish";
  exit_at_once(128 + signal(), "kafka-cli: " + words + "\n");
}

void interrupts::end_waiting() noexcept {
  if (!waiting_ended_.exchange(true)) stop_.set();
  // Also after an earlier call, because wait() is still waiting for the signal.
  const std::lock_guard lock(waiting_mutex_);
  waiting_changed_.notify_all();
}

std::chrono::milliseconds interrupts::closing_time() const noexcept {
  if (!*this) return closing_patience;
  const auto left =
      std::chrono::duration_cast<std::chrono::milliseconds>(came_.load() + closing_patience - clock::now());
  return std::clamp(left, std::chrono::milliseconds(50), closing_patience);
}

void interrupts::set_last_words(std::function<std::string()> words) {
  const std::lock_guard lock(words_mutex_);
  last_words_ = std::move(words);
}

void interrupts::wait() const {
  std::unique_lock lock(waiting_mutex_);
  waiting_changed_.wait(lock, [this] { return signal() != 0; });
}

void interrupts::wait_until(clock::time_point until) const {
  // A command that limits its rate calls this for each record, usually with a time that has passed.
  if (until <= clock::now()) return;
  std::unique_lock lock(waiting_mutex_);
  waiting_changed_.wait_until(lock, until, [this] { return signal() != 0 || waiting_ended_; });
}

interrupts::guard::guard(interrupts& owner, std::function<void()> wake) : owner_(owner) {
  const std::lock_guard lock(owner_.mutex_);
  outer_ = std::exchange(owner_.wake_, std::move(wake));
  if (owner_) std::exchange(owner_.wake_, {})();
}

interrupts::guard::~guard() {
  const std::lock_guard lock(owner_.mutex_);
  if (owner_) owner_.wake();
  owner_.wake_ = std::move(outer_);
}

}  // namespace kafka::cli
