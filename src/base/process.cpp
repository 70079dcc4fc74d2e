// SPDX-License-Identifier: Apache-2.0
#include "base/process.hpp"

#include <pthread.h>

namespace kafka {

process_origin::process_origin() noexcept {
  // Unlike the guard of a local static, pthread_once recovers from a fork that interrupts it.
  static constinit pthread_once_t once = PTHREAD_ONCE_INIT;
  pthread_once(&once, [] { pthread_atfork(nullptr, nullptr, [] { forks.fetch_add(1, std::memory_order_relaxed); }); });
  generation_ = forks.load(std::memory_order_relaxed);
}

}  // namespace kafka
