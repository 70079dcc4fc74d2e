// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <vector>

#include <kafka/metrics.hpp>
#include <kafka/types.hpp>

#include "base/time.hpp"

namespace kafka::client {

/// The interface through which consumer_engine uses a loop, such as that of consumer::run, that polls records before
/// its handler gets them. The records count as received or processed only when the loop reports them with
/// consumer_engine::advance.
class record_loop {
 public:
  /// `transactional`: a sequential loop whose offsets only its transactions may commit.
  enum class style : std::uint8_t { sequential, parallel, transactional };

  record_loop(const record_loop&) = delete;
  record_loop& operator=(const record_loop&) = delete;

  /// Called before the engine reads how far records are processed. The loop must then report the progress that it has
  /// not reported yet. Reporting only on request saves taking a lock for each record. Called from any thread. Reporting
  /// too little is safe: records may be repeated, but are not lost.
  virtual void report_progress() = 0;
  /// Called before give_up(), with the same arguments. Returns false while the loop waits for handlers or dead
  /// letters of these partitions. Meanwhile, this change and all later ones stay queued, and each poll asks again.
  [[nodiscard]] virtual bool may_give_up(const std::vector<topic_partition>& partitions, bool may_store) = 0;
  /// Called when these partitions are being revoked or are lost. The loop reports their progress for the last time, and
  /// starts no more of their records. `may_store` is false if they are lost, so that no commit is possible. Called on
  /// the polling thread, before the rebalance listener.
  virtual void give_up(const std::vector<topic_partition>& partitions, bool may_store) = 0;
  /// The partitions whose records wait for a handler that has been running for at least `slow_handler`. Callable from
  /// any thread.
  [[nodiscard]] virtual std::vector<stall> slow_handlers(steady_time now) = 0;

 protected:
  static constexpr std::chrono::seconds slow_handler{1};

  record_loop() = default;
  ~record_loop() = default;
};

}  // namespace kafka::client
