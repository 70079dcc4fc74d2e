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

  /// The engine is about to read the progress, so the loop reports what it has not reported yet. This saves a lock for
  /// each record. Any thread. Reporting too little can only repeat records.
  virtual void report_progress() = 0;
  /// These partitions go. The loop reports their progress for the last time, and begins no more of their records.
  /// `may_store` is false if they are already lost. On the polling thread, before the listener.
  virtual void give_up(const std::vector<topic_partition>& partitions, bool may_store) = 0;
  /// The partitions whose records wait for a handler that has not returned for slow_handler. Any thread.
  [[nodiscard]] virtual std::vector<stall> slow_handlers(steady_time now) = 0;

 protected:
  static constexpr std::chrono::seconds slow_handler{1};

  record_loop() = default;
  ~record_loop() = default;
};

}  // namespace kafka::client
