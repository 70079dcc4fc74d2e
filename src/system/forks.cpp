// SPDX-License-Identifier: Apache-2.0
#include "system/forks.hpp"

#ifndef _WIN32
#include <pthread.h>
#endif

#include "system/fork_delay.hpp"

namespace kafka::system {

namespace {

// Not a lock: delays must not wait for each other, and the child must be able to reset the state.
constinit std::atomic<unsigned> fork_delays{0};
constinit std::atomic<unsigned> forks_under_way{0};

void await_zero(const std::atomic<unsigned>& count) noexcept {
  for (unsigned seen = count; seen != 0; seen = count) count.wait(seen);
}

void count_down(std::atomic<unsigned>& count) noexcept {
  if (--count == 0) count.notify_all();
}

#ifndef _WIN32
void before_fork() noexcept {
  ++forks_under_way;
  await_zero(fork_delays);
}

void after_fork_in_parent() noexcept {
  count_down(forks_under_way);
}

void after_fork_in_child() noexcept {
  forks_under_way = 0;
  fork_delays = 0;
  fork_count.fetch_add(1, std::memory_order_relaxed);
}
#endif

}  // namespace

void count_forks() noexcept {
#ifndef _WIN32
  // Unlike the guard of a local static, pthread_once recovers from a fork that interrupts it.
  static constinit pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_once(&once, [] { pthread_atfork(&before_fork, &after_fork_in_parent, &after_fork_in_child); });
#endif
}

fork_delay::fork_delay() noexcept {
  count_forks();
  ++fork_delays;
  while (forks_under_way != 0) {
    count_down(fork_delays);
    await_zero(forks_under_way);
    ++fork_delays;
  }
}

fork_delay::~fork_delay() {
  count_down(fork_delays);
}

}  // namespace kafka::system
