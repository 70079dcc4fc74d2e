// SPDX-License-Identifier: Apache-2.0
#pragma once

namespace kafka::rdkafka {

/// Defers pthread_cancel for this thread. A cancelled thread is unwound like by an exception, which ends the process in
/// a noexcept function, and must not interrupt work that other threads depend on.
class deferred_cancellation {
 public:
  deferred_cancellation() noexcept;
  deferred_cancellation(const deferred_cancellation&) = delete;
  deferred_cancellation(deferred_cancellation&&) = delete;
  deferred_cancellation& operator=(const deferred_cancellation&) = delete;
  deferred_cancellation& operator=(deferred_cancellation&&) = delete;
  ~deferred_cancellation();

 private:
  int before_ = 0;
};

}  // namespace kafka::rdkafka
