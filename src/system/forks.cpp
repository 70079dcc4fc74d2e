// SPDX-License-Identifier: Apache-2.0
#include "system/forks.hpp"

#ifndef _WIN32
#include <pthread.h>
#endif

namespace kafka::system {

void count_forks() noexcept {
#ifndef _WIN32
  // Unlike the guard of a local static, pthread_once recovers from a fork that interrupts it.
  static constinit pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_once(&once,
               [] { pthread_atfork(nullptr, nullptr, [] { fork_count.fetch_add(1, std::memory_order_relaxed); }); });
#endif
}

}  // namespace kafka::system
