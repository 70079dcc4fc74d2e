// SPDX-License-Identifier: Apache-2.0
#include <condition_variable>
#include <csignal>
#include <cstdlib>
#include <deque>
#include <mutex>

#include "cli/system/descriptors.hpp"
#include "cli/system/signal_listener.hpp"
#include "cli/system/windows_calls.hpp"

namespace kafka::cli {
namespace {

/// SIGHUP, which Windows does not define.
constexpr int hang_up = 1;

struct signal_queue {
  std::mutex mutex;
  std::condition_variable changed;
  std::deque<int> numbers;
};

signal_queue& queued_signals() {
  // Never destroyed, because Windows may call the handler while the process exits.
  static auto* const queue = new signal_queue;
  return *queue;
}

void queue_signal(int number) {
  signal_queue& queue = queued_signals();
  const std::lock_guard lock(queue.mutex);
  queue.numbers.push_back(number);
  queue.changed.notify_one();
}

/// Windows calls this on a new thread.
BOOL WINAPI on_console_event(DWORD event) {
  queue_signal(event == CTRL_C_EVENT ? SIGINT : event == CTRL_CLOSE_EVENT ? hang_up : SIGTERM);
  // After the other events, Windows ends the process as soon as this returns, or after five seconds.
  if (event != CTRL_C_EVENT && event != CTRL_BREAK_EVENT) ::Sleep(INFINITE);
  return TRUE;
}

/// On Windows, only std::raise sends this signal, so the handler may lock. Each delivery resets the handler.
void on_raised(int number) {
  std::signal(number, on_raised);
  queue_signal(number);
}

}  // namespace

signal_listener::signal_listener() {
  [[maybe_unused]] static const BOOL is_installed = ::SetConsoleCtrlHandler(on_console_event, TRUE);
  std::signal(SIGTERM, on_raised);
}

int signal_listener::next(std::optional<std::chrono::steady_clock::time_point> until) {
  signal_queue& queue = queued_signals();
  std::unique_lock lock(queue.mutex);
  const auto has_signal = [&] { return !queue.numbers.empty(); };
  if (!until) {
    queue.changed.wait(lock, has_signal);
  } else if (!queue.changed.wait_until(lock, *until, has_signal)) {
    return timed_out;
  }
  const int number = queue.numbers.front();
  queue.numbers.pop_front();
  return number;
}

void signal_listener::cancel(std::thread& /*waiting*/) {
  queue_signal(cancelled);
}

bool signal_listener::output_is_full() {
  return output_is_blocked();
}

void signal_listener::close_output() {
  abandon_output();
}

void exit_at_once(int code, std::string_view message) {
  if (std::error_code ignored; !message.empty())
    (void)descriptor_writer(error_descriptor).write_within(message, std::chrono::milliseconds(200), ignored);
  restore_console();
  // Unlike _Exit, this does not run the exit code of DLLs, which may wait for locks that other threads hold.
  ::TerminateProcess(::GetCurrentProcess(), static_cast<UINT>(code));
  std::_Exit(code);
}

}  // namespace kafka::cli
