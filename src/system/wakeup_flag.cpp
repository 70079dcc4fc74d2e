// SPDX-License-Identifier: Apache-2.0
#include "system/wakeup_flag.hpp"

#if defined(_WIN32)
#include <windows.h>
#elif defined(__linux__)
#include <linux/futex.h>
#include <sys/syscall.h>
#include <unistd.h>
#else
#include <poll.h>
#endif

#include <algorithm>
#include <cerrno>
#include <climits>
#include <system_error>

#include <kafka/error.hpp>

namespace kafka::system {

void wakeup_flag::wake() noexcept {
  static_assert(std::atomic<int>::is_always_lock_free);
  if (state_.exchange(set) == awaited) unblock();
}

bool wakeup_flag::wait_until(std::chrono::steady_clock::time_point until) noexcept {
  for (;;) {
    int seen = clear;
    state_.compare_exchange_strong(seen, awaited);
    if (seen == set && state_.compare_exchange_strong(seen, clear)) return true;
    const auto now = std::chrono::steady_clock::now();
    if (now >= until) return false;
    block(std::min<std::chrono::nanoseconds>(until - now, std::chrono::hours(24)));
  }
}

#if defined(_WIN32)

std::shared_ptr<void> wakeup_flag::make_event() {
  const HANDLE event = ::CreateEventW(nullptr, FALSE, FALSE, nullptr);
  if (!event) {
    const auto failure = static_cast<int>(::GetLastError());
    throw error(std::error_code(failure, std::system_category()), "could not create the wakeup event");
  }
  return {event, [](HANDLE handle) { ::CloseHandle(handle); }};
}

void wakeup_flag::block(std::chrono::nanoseconds timeout) noexcept {
  ::WaitForSingleObject(event_.get(),
                        static_cast<DWORD>(std::chrono::ceil<std::chrono::milliseconds>(timeout).count()));
}

void wakeup_flag::unblock() noexcept {
  ::SetEvent(event_.get());
}

#elif defined(__linux__)

void wakeup_flag::block(std::chrono::nanoseconds timeout) noexcept {
  // The kernel's layout, which on 32-bit systems need not be that of the C library's timespec.
  const struct {
    long seconds;
    long nanoseconds;
  } left{static_cast<long>(timeout.count() / std::nano::den), static_cast<long>(timeout.count() % std::nano::den)};
  ::syscall(SYS_futex, &state_, FUTEX_WAIT_PRIVATE, awaited, &left);
}

void wakeup_flag::unblock() noexcept {
  const int before = errno;
  ::syscall(SYS_futex, &state_, FUTEX_WAKE_PRIVATE, INT_MAX);
  errno = before;
}

#else

void wakeup_flag::block(std::chrono::nanoseconds timeout) noexcept {
  pollfd readable{pipe_.descriptor(), POLLIN, 0};
  const auto milliseconds = static_cast<int>(std::chrono::ceil<std::chrono::milliseconds>(timeout).count());
  if (::poll(&readable, 1, milliseconds) > 0) pipe_.silence();
}

void wakeup_flag::unblock() noexcept {
  pipe_.wake();
}

#endif

}  // namespace kafka::system
