// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <atomic>
#include <cerrno>
#include <climits>
#include <csignal>
#include <system_error>

#include <poll.h>
#include <unistd.h>

#include "cli/system/posix_calls.hpp"
#include "cli/system/signal_listener.hpp"

// sigemptyset and sigaddset are macros on some systems, so they are not qualified.

namespace kafka::cli {
namespace {

using signal_deadline = std::optional<std::chrono::steady_clock::time_point>;

// Ends the wait of the listening thread. Sent to that thread only.
constexpr int end_signal = SIGUSR2;
// Interrupts a system call of the thread that writes.
constexpr int call_signal = SIGUSR1;

bool is_ignored(int number) {
  struct ::sigaction now{};
  return ::sigaction(number, nullptr, &now) == 0 && now.sa_handler == SIG_IGN;
}

::sigset_t handled_signals() {
  ::sigset_t set;
  sigemptyset(&set);
  for (const int each : {SIGINT, SIGTERM, end_signal}) sigaddset(&set, each);
  if (!is_ignored(SIGHUP)) sigaddset(&set, SIGHUP);
  return set;
}

/// Makes `descriptor` standard output, and closes it. Async-signal-safe.
void move_to_output(int descriptor) {
  ::dup2(descriptor, STDOUT_FILENO);
  ::close(descriptor);
}

std::chrono::nanoseconds time_until(std::chrono::steady_clock::time_point until) {
  return std::max<std::chrono::nanoseconds>(until - std::chrono::steady_clock::now(), {});
}

#ifdef __APPLE__

// macOS has no sigtimedwait, so a handler writes each signal to a pipe. The pipe is never closed, because the handler
// stays installed.
int signal_pipe[2] = {-1, -1};

void note_signal(int number) {
  const int before = errno;
  const auto byte = static_cast<unsigned char>(number);
  [[maybe_unused]] const ::ssize_t written = ::write(signal_pipe[1], &byte, 1);
  errno = before;
}

void start_listening() {
  if (signal_pipe[0] < 0 && !open_pipe(signal_pipe)) throw std::system_error(errno, std::generic_category(), "pipe");
  for (const int end : signal_pipe) set_nonblocking(end);
  const ::sigset_t set = handled_signals();
  struct ::sigaction notes{};
  notes.sa_handler = note_signal;
  notes.sa_flags = SA_RESTART;
  for (const int each : {SIGINT, SIGTERM, SIGHUP, end_signal}) {
    if (sigismember(&set, each) == 1) ::sigaction(each, &notes, nullptr);
  }
  ::pthread_sigmask(SIG_UNBLOCK, &set, nullptr);
}

int wait_for_signal(signal_deadline until) {
  for (;;) {
    if (unsigned char number = 0; ::read(signal_pipe[0], &number, 1) == 1) return number;
    const auto timeout = until ? std::chrono::ceil<std::chrono::milliseconds>(time_until(*until)).count() : -1;
    ::pollfd ready{signal_pipe[0], POLLIN, 0};
    if (::poll(&ready, 1, static_cast<int>(timeout)) == 0) return signal_listener::timed_out;
  }
}

// On macOS, dup2 waits until no thread uses the descriptor that it replaces, and it does not interrupt a write to a
// terminal or named pipe. So the writing thread replaces it, in the handler of the signal that has ended its write.
std::atomic<int> next_output{-1};

void replace_output(int descriptor) {
  next_output = descriptor;
}

void on_call_signal(int /*number*/) {
  const int before = errno;
  if (const int descriptor = next_output.exchange(-1); descriptor >= 0) move_to_output(descriptor);
  errno = before;
}

#else

void replace_output(int descriptor) {
  move_to_output(descriptor);
}

void on_call_signal(int /*number*/) {}

void start_listening() {
  // Shells start background jobs with SIGINT ignored. If a user sends SIGINT to such a job, it must still end.
  for (const int each : {SIGINT, SIGTERM, end_signal}) std::signal(each, SIG_DFL);
  const ::sigset_t set = handled_signals();
  ::pthread_sigmask(SIG_BLOCK, &set, nullptr);
}

int wait_for_signal(signal_deadline until) {
  const ::sigset_t set = handled_signals();
  for (;;) {
    int number = 0;
    if (until) {
      const auto nanoseconds = time_until(*until).count();
      ::timespec left{};
      left.tv_sec = static_cast< ::time_t>(nanoseconds / 1'000'000'000);
      left.tv_nsec = static_cast<long>(nanoseconds % 1'000'000'000);
      number = ::sigtimedwait(&set, nullptr, &left);
    } else {
      number = ::sigwaitinfo(&set, nullptr);
    }
    if (number > 0) return number;
    if (errno != EINTR) return signal_listener::timed_out;
  }
}

#endif

}  // namespace

signal_listener::signal_listener() : writer_(::pthread_self()) {
  std::signal(SIGPIPE, SIG_IGN);
  struct ::sigaction ends_calls{};
  ends_calls.sa_handler = on_call_signal;  // without SA_RESTART
  ::sigaction(call_signal, &ends_calls, nullptr);
  start_listening();
}

int signal_listener::next(signal_deadline until) {
  const int number = wait_for_signal(until);
  return number == end_signal ? cancelled : number;
}

void signal_listener::cancel(std::thread& waiting) {
  ::pthread_kill(waiting.native_handle(), end_signal);
}

bool signal_listener::output_is_full() {
  ::pollfd ready{STDOUT_FILENO, POLLOUT, 0};
  return ::poll(&ready, 1, 0) == 0;
}

void signal_listener::close_output() {
  int broken[2];
  if (!open_pipe(broken)) return;
  ::close(broken[0]);
  replace_output(broken[1]);
  ::pthread_kill(writer_, call_signal);
}

void exit_at_once(int code, std::string_view message) {
  ::pollfd ready{STDERR_FILENO, POLLOUT, 0};
  // If standard error is ready, it accepts up to PIPE_BUF bytes without blocking.
  if (!message.empty() && ::poll(&ready, 1, 0) == 1) {
    message = message.substr(0, PIPE_BUF);
    [[maybe_unused]] const ::ssize_t written = ::write(STDERR_FILENO, message.data(), message.size());
  }
  ::_exit(code);
}

}  // namespace kafka::cli
