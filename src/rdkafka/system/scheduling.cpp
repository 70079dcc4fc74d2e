// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/system/scheduling.hpp"

#include <sys/resource.h>

namespace kafka::rdkafka {

std::int64_t sleeps_of_thread() noexcept {
#ifdef RUSAGE_THREAD
  if (rusage usage{}; ::getrusage(RUSAGE_THREAD, &usage) == 0) return usage.ru_nvcsw;
#endif
  return 0;
}

}  // namespace kafka::rdkafka
