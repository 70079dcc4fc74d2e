// SPDX-License-Identifier: Apache-2.0
#include "guest/failing_malloc.hpp"

#include <atomic>
#include <cerrno>
#include <cstdlib>

namespace {

constexpr std::size_t large_bytes = 32U << 10U;

std::atomic<int> passes_left{0};
std::atomic<int> failures_left{0};
std::atomic<bool> has_failed_one{false};
std::atomic<bool> is_exempting{false};
thread_local bool is_exempt = false;

}  // namespace

extern "C" void* __libc_malloc(std::size_t bytes);

extern "C" void* malloc(std::size_t bytes) noexcept {
  if (is_exempting) is_exempt = true;
  if (bytes < large_bytes || is_exempt || failures_left <= 0 || passes_left-- > 0 || failures_left-- <= 0)
    return __libc_malloc(bytes);
  has_failed_one = true;
  errno = ENOMEM;
  return nullptr;
}

namespace kafka::test {

failing_malloc::failing_malloc(int passing, int failing) noexcept {
  has_failed_one = false;
  passes_left = passing;
  failures_left = failing;
}

failing_malloc::~failing_malloc() {
  failures_left = 0;
}

bool failing_malloc::has_failed() noexcept {
  return has_failed_one;
}

void failing_malloc::exempt_active_threads(bool is_on) noexcept {
  is_exempting = is_on;
}

}  // namespace kafka::test
