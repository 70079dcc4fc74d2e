// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include <kafka/types.hpp>

#include "base/time.hpp"

namespace kafka::rdkafka {

/// The leaders that earlier queries for offsets have looked up. Thread-safe.
class known_leaders {
 public:
  struct leader {
    std::int32_t node = -1;
    std::int32_t epoch = -1;
  };
  using by_partition = std::map<std::int32_t, leader>;

  void set(const std::string& topic, by_partition leaders, steady_time now) {
    const std::lock_guard lock(mutex_);
    topics_[topic] = {std::move(leaders), now};
  }
  void forget(const std::string& topic) {
    const std::lock_guard lock(mutex_);
    topics_.erase(topic);
  }
  /// Nothing if it was set more than `metadata_age_max` or 30 s ago. That is long enough for a loop over partitions,
  /// and a former leader that is silent would take a call's whole timeout.
  [[nodiscard]] std::optional<leader> find(const topic_partition& where, steady_time now,
                                           std::chrono::milliseconds metadata_age_max) {
    const steady_time since = now - std::min<std::chrono::milliseconds>(metadata_age_max, std::chrono::seconds(30));
    const std::lock_guard lock(mutex_);
    const auto topic = topics_.find(where.topic);
    if (topic == topics_.end() || topic->second.set_at < since) return std::nullopt;
    const auto found = topic->second.leaders.find(where.partition);
    return found == topic->second.leaders.end() ? std::nullopt : std::optional(found->second);
  }

 private:
  struct entry {
    by_partition leaders;
    steady_time set_at;
  };

  std::mutex mutex_;
  std::map<std::string, entry> topics_;
};

}  // namespace kafka::rdkafka
