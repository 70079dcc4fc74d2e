// SPDX-License-Identifier: Apache-2.0
#include "cli/session/interrupts.hpp"

#include <algorithm>
#include <cerrno>
#include <climits>
#include <csignal>
#include <optional>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

namespace kafka::cli {
namespace {

using clock = std::chrono::steady_clock;

// Ends the signal's thread. Sent to that thread only.
constexpr int end_signal = SIGUSR2;
// Interrupts a system call of the thread that writes.
constexpr int call_signal = SIGUSR1;

bool is_ignored(int number) {
  struct ::sigaction now{};
  return ::sigaction(number, nullptr, &now) == 0 && now.sa_handler == SIG_IGN;
}

::sigset_t handled_signals(bool hang_up) {
  ::sigset_t set;
  ::sigemptyset(&set);
  for (const int each : {SIGINT, SIGTERM, end_signal}) ::sigaddset(&set, each);
  if (hang_up) ::sigaddset(&set, SIGHUP);
  return set;
}

::timespec as_timespec(std::chrono::nanoseconds time) {
  time = std::max(time, std::chrono::nanoseconds(0));
  return {static_cast<::time_t>(time.count() / 1'000'000'000), time.count() % 1'000'000'000};
}

/// Waits for one of the signals, at the longest until `until`, if given. Returns 0 if none arrived.
int next_signal(const ::sigset_t& set, std::optional<clock::time_point> until) {
  for (;;) {
    int number = 0;
    if (until) {
      const ::timespec left = as_timespec(*until - clock::now());
      number = ::sigtimedwait(&set, nullptr, &left);
    } else {
      number = ::sigwaitinfo(&set, nullptr);
    }
    if (number > 0) return number;
    if (errno != EINTR) return 0;
  }
}

}  // namespace

interrupts::interrupts() : writer_(::pthread_self()) {
  if (::pipe2(pipe_, O_CLOEXEC) != 0) throw std::system_error(errno, std::generic_category(), "pipe");
  // Shells start background jobs with SIGINT ignored. If a user sends SIGINT to such a job, it must still end.
  for (const int each : {SIGINT, SIGTERM, end_signal}) ::signal(each, SIG_DFL);
  ::signal(SIGPIPE, SIG_IGN);
  struct ::sigaction ends_calls{};
  ends_calls.sa_handler = [](int) {};  // without SA_RESTART
  ::sigaction(call_signal, &ends_calls, nullptr);
  const ::sigset_t set = handled_signals(!is_ignored(SIGHUP));
  ::pthread_sigmask(SIG_BLOCK, &set, nullptr);
  thread_ = std::thread([this] { run(); });
}

interrupts::~interrupts() {
  ended_ = true;
  ::pthread_kill(thread_.native_handle(), end_signal);
  thread_.join();
  ::close(pipe_[0]);
  ::close(pipe_[1]);
}

void interrupts::run() {
  const ::sigset_t set = handled_signals(!is_ignored(SIGHUP));
  std::thread waking;
  std::optional<clock::time_point> next;
  bool output_checked = false;
  while (!ended_) {
    const int number = next_signal(set, next);
    if (number == end_signal) continue;
    if (number != 0) {
      const clock::time_point now = clock::now();
      if (signal_.load() != 0) {
        if (is_repetition(came_, now)) continue;
        ::_exit(128 + number);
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
  ::pollfd ready{STDOUT_FILENO, POLLOUT, 0};
  // If there is room, the reader has read, and it gets the rest.
  if (::poll(&ready, 1, 0) != 0) return;
  int broken[2];
  if (::pipe2(broken, O_CLOEXEC) != 0) return;
  ::close(broken[0]);
  output_closed_ = true;
  ::dup2(broken[1], STDOUT_FILENO);
  ::close(broken[1]);
  ::pthread_kill(writer_, call_signal);
}

void interrupts::leave() {
  std::string words;
  {
    const std::lock_guard lock(words_mutex_);
    if (last_words_) words = last_words_();
  }
  if (words.empty()) words = "interrupted: timed out waiting for pending operations to finish";
  words = "kafka-cli: " + words + "\n";
  ::pollfd ready{STDERR_FILENO, POLLOUT, 0};
  // Standard error may have no reader either. If it is ready, it accepts up to PIPE_BUF bytes without blocking.
  if (::poll(&ready, 1, 0) == 1) [[maybe_unused]]
    const ::ssize_t written = ::write(STDERR_FILENO, words.data(), std::min<std::size_t>(words.size(), PIPE_BUF));
  ::_exit(128 + signal());
}

void interrupts::end_waiting() noexcept {
  if (waiting_ended_.exchange(true)) return;
  [[maybe_unused]] const ::ssize_t written = ::write(pipe_[1], "!", 1);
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
  while (!*this) {
    ::pollfd ready{waiting_ended_ ? -1 : pipe_[0], POLLIN, 0};
    if (::poll(&ready, 1, waiting_ended_ ? 100 : -1) < 0 && errno != EINTR) return;
  }
}

void interrupts::wait_until(clock::time_point until) const {
  while (!*this && !waiting_ended_) {
    const clock::duration left = until - clock::now();
    if (left.count() <= 0) return;
    const ::timespec timeout = as_timespec(left);
    ::pollfd ready{pipe_[0], POLLIN, 0};
    if (::ppoll(&ready, 1, &timeout, nullptr) < 0 && errno != EINTR) return;
  }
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
