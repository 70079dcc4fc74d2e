// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <optional>

#include <kafka/config.hpp>
#include <kafka/error.hpp>
#include <kafka/share_consumer.hpp>

#include "cli/session/cluster_options.hpp"

namespace kafka::cli {

/// Reports once that a share consumer's brokers are slow, and applies --timeout to a stall. Must outlive the
/// consumer.
class share_watch {
 public:
  explicit share_watch(const cluster_options& options);

  /// Returns the configuration with an observer that informs this watch.
  [[nodiscard]] consumer_config attached_to(consumer_config config);

  /// Call it after each poll, with its error or none. Returns whether the error needs no further report. Throws if a
  /// stall has lasted for --timeout.
  [[nodiscard]] bool absorbs(const share_consumer& from, const error& problem);

  /// When a broker last responded to a fetch, if one has.
  [[nodiscard]] std::optional<std::chrono::steady_clock::time_point> responded_at() const noexcept {
    return has_response_ ? std::optional(responded_at_.load()) : std::nullopt;
  }

 private:
  using clock = std::chrono::steady_clock;

  const std::optional<std::chrono::milliseconds> timeout_;
  bool has_reported_ = false;
  /// The consumer's IO thread sets these.
  std::atomic<bool> has_response_{false};
  std::atomic<clock::time_point> responded_at_{clock::now()};
  /// The last stall that a poll has reported, and when.
  error stall_;
  clock::time_point stalled_at_{};
};

}  // namespace kafka::cli
