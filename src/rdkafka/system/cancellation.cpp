// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/system/cancellation.hpp"

#include <pthread.h>

namespace kafka::rdkafka {

deferred_cancellation::deferred_cancellation() noexcept {
  ::pthread_setcancelstate(PTHREAD_CANCEL_DISABLE, &before_);
}

deferred_cancellation::~deferred_cancellation() {
  int ignored = 0;
  ::pthread_setcancelstate(before_, &ignored);
}

}  // namespace kafka::rdkafka
