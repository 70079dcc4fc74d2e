// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <limits>
#include <string>

#include <kafka/types.hpp>

#include "cli/session/cluster_options.hpp"
#include "cli/session/interrupts.hpp"

namespace kafka::cli {

/// Warns once if `produce` sends a record that is already older than its topic's retention.ms. Not thread-safe.
class retention_watch {
 public:
  /// `cluster` must outlive this.
  retention_watch(const cluster_options& cluster, std::string topic, interrupts& interrupted);

  /// A negative timestamp stands for the current time.
  void note(timestamp_ms timestamp) noexcept {
    if (timestamp >= 0 && timestamp < oldest_) oldest_ = timestamp;
  }
  /// Whether check() has anything to do.
  [[nodiscard]] bool is_due() const noexcept { return oldest_ < kept_from_; }
  /// Call it only after a record was delivered, because that may create the topic. The first call that is due waits for
  /// the cluster, for a few seconds at most.
  void check();

 private:
  void ask();

  const cluster_options& cluster_;
  std::string topic_;
  interrupts& interrupted_;
  timestamp_ms oldest_ = std::numeric_limits<timestamp_ms>::max();
  /// An older record is a reason to ask the cluster, and after that a reason to warn. 0: no record is.
  timestamp_ms kept_from_;
  bool has_asked_ = false;
  /// What is known about retention.ms, for the warning.
  std::string setting_;
};

}  // namespace kafka::cli
