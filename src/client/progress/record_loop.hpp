// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <vector>

#include <kafka/metrics.hpp>
#include <kafka/types.hpp>

#include "base/time.hpp"
#include "client/progress/revocation_rule.hpp"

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
  /// The same if the engine reads only these partitions.
  virtual void report_progress_of(const std::vector<topic_partition>& /*partitions*/) { report_progress(); }
  /// These partitions are being revoked or, unless `may_commit`, are lost. The loop starts no more of their records,
  /// and returns the result of next_revocation_step(). Until that is `give_up`, this change of the assignment and all
  /// later ones stay queued, and each poll calls this again.
  [[nodiscard]] virtual revocation_step prepare_revocation(const std::vector<topic_partition>& partitions,
                                                           bool may_commit) = 0;
  /// The loop reports the progress of these partitions for the last time, and forgets them. Called on the polling
  /// thread, before the rebalance listener. A consumer that closes calls it without prepare_revocation(), and
  /// run_parallel then waits for its handlers inside this call.
  virtual void give_up(const std::vector<topic_partition>& partitions, bool may_commit) = 0;
  /// The partitions whose records wait for a handler that has been running for at least `slow_handler`. Callable from
  /// any thread.
  [[nodiscard]] virtual std::vector<stall> slow_handlers(steady_time now) = 0;

 protected:
  static constexpr std::chrono::seconds slow_handler{1};

  record_loop() = default;
  ~record_loop() = default;
};

}  // namespace kafka::client
