// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <vector>

#include <kafka/metrics.hpp>
#include <kafka/types.hpp>

#include "base/time.hpp"

namespace kafka::client {

/// A loop that reads records ahead of its handler, as consumer_engine sees it. Its records count as received or
/// processed only when it reports them with consumer_engine::advance.
class record_loop {
 public:
  /// `transactional`: a sequential loop whose offsets only its transactions may commit.
  enum class style : std::uint8_t { sequential, parallel, transactional };

  record_loop(const record_loop&) = delete;
  record_loop& operator=(const record_loop&) = delete;

  /// Called before the engine reads the progress; the loop must report what it has not reported yet. Reporting on
  /// demand saves taking a lock for each record. Called from any thread. Reporting too little is safe: records may be
  /// repeated, but are not lost.
  virtual void report_progress() = 0;
  /// Called when these partitions are being revoked or are lost. The loop reports their progress for the last time, and
  /// starts no more of their records. `may_store` is false if they are lost, so that no commit is possible. Called on
  /// the polling thread, before the rebalance listener.
  virtual void give_up(const std::vector<topic_partition>& partitions, bool may_store) = 0;
  /// The partitions whose records wait for a handler that has been running for at least `slow_handler`. Any thread.
  [[nodiscard]] virtual std::vector<stall> slow_handlers(steady_time now) = 0;

 protected:
  static constexpr std::chrono::seconds slow_handler{1};

  record_loop() = default;
  ~record_loop() = default;
};

}  // namespace kafka::client
