// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <map>
#include <mutex>
#include <stop_token>
#include <vector>

#include <kafka/types.hpp>

#include "base/keys_of.hpp"
#include "base/time.hpp"

namespace kafka::client {

/// What other threads tell a loop and its handlers without waiting for the polling thread, which a handler may block.
/// Thread-safe. Triggering a token runs the application's callbacks, so hold no lock then.
class loop_signals {
 public:
  /// The token of a partition's handlers, until forget().
  [[nodiscard]] std::stop_token token_of(const topic_partition& partition) {
    std::stop_source source = source_of(partition);
    if (stopped_at() != never) source.request_stop();
    return source.get_token();
  }
  /// These partitions are being revoked, or are lost.
  void stop(const std::vector<topic_partition>& partitions) {
    for (const topic_partition& where : partitions) source_of(where).request_stop();
  }
  /// They get new tokens if they are assigned again.
  void forget(const std::vector<topic_partition>& partitions) {
    const std::lock_guard lock(mutex_);
    for (const topic_partition& where : partitions) sources_.erase(where);
  }
  /// The loop is ending. Only the first call counts.
  void stop_all(steady_time now) {
    steady_time before = never;
    const bool is_first_call = stopped_at_.compare_exchange_strong(before, now);
    if (!is_first_call) return;
    std::unique_lock lock(mutex_);
    const std::vector<topic_partition> all = keys_of(sources_);
    lock.unlock();
    stop(all);
  }
  [[nodiscard]] steady_time stopped_at() const noexcept { return stopped_at_; }

  /// A handler has failed or a dead letter has its result. No poll waits until the loop has reset this.
  std::atomic<bool> has_results{false};
  /// The IO thread checks for a stop and for stop_timeout. Set it before the loop is connected to the engine.
  bool is_watched = false;

 private:
  [[nodiscard]] std::stop_source source_of(const topic_partition& partition) {
    const std::lock_guard lock(mutex_);
    return sources_[partition];
  }

  std::mutex mutex_;
  std::map<topic_partition, std::stop_source> sources_;
  std::atomic<steady_time> stopped_at_{never};
};

}  // namespace kafka::client
