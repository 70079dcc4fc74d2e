// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstddef>
#include <map>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/record.hpp>

#include "client/engine/consumer_engine.hpp"
#include "client/loops/failed_record.hpp"
#include "client/progress/loop_signals.hpp"

namespace kafka::client {

/// Sends the dead letters of a loop, and keeps their results until the polling thread takes them. Thread-safe. The
/// producer's callbacks share it, because they may outlive the loop.
class letter_outbox : public std::enable_shared_from_this<letter_outbox> {
 public:
  explicit letter_outbox(std::shared_ptr<loop_signals> signals) : signals_(std::move(signals)) {}

  /// Never blocks. Wakes the loop when the letter has its result. `source` is the partition of the failed record.
  void send(consumer_engine& engine, const topic_partition& source, const std::shared_ptr<pending_letter>& letter);
  /// Sends the letters again that have met an outage, if their backoff has ended and their records still wait. Until
  /// then, they are not in flight.
  void resend_due(consumer_engine& engine);
  /// When to call resend_due(); `never` if no letter waits for that. Takes no lock.
  [[nodiscard]] steady_time next_resend() const noexcept { return next_resend_.load(std::memory_order_relaxed); }

  [[nodiscard]] bool has_in_flight() const;
  /// The same for the letters of records from these partitions.
  [[nodiscard]] bool has_in_flight(const std::vector<topic_partition>& sources) const;

  /// The letters that were acknowledged since the last call.
  [[nodiscard]] std::vector<std::shared_ptr<pending_letter>> take_acknowledged();
  /// The errors of the last letters that have failed since the last call, if any.
  struct failures {
    /// That letter is sent again.
    error retried;
    error fatal;
  };
  [[nodiscard]] failures take_failures();

 private:
  struct resend {
    topic_partition source;
    /// Expires if the loop gives up the record, as at a revocation or a seek.
    std::weak_ptr<pending_letter> letter;
  };

  /// With the lock.
  void schedule_resend(const failure_policy& policy, const topic_partition& source,
                       const std::shared_ptr<pending_letter>& letter);
  void on_result(consumer_engine& engine, const topic_partition& source, const std::shared_ptr<pending_letter>& letter,
                 const error& failure);

  const std::shared_ptr<loop_signals> signals_;
  mutable std::mutex mutex_;
  /// The number of letters by their source. No number is 0.
  std::map<topic_partition, std::size_t> in_flight_;
  std::vector<std::shared_ptr<pending_letter>> acknowledged_;
  failures failures_;
  std::multimap<steady_time, resend> resends_;
  /// The first key of `resends_`.
  std::atomic<steady_time> next_resend_{never};
};

}  // namespace kafka::client
