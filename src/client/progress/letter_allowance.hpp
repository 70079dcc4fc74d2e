// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/failure_policy.hpp>
#include <kafka/metrics.hpp>
#include <kafka/record.hpp>
#include <kafka/types.hpp>

#include "base/time.hpp"

namespace kafka::client {

/// How many dead letters a consumer may still write on a guess, and which partitions wait because it has none left;
/// see failure_policy::letter_allowance. Thread-safe; its lock comes after all others.
class letter_allowance {
 public:
  /// A loop keeps this with a record that is held back. Its partition counts as stalled while any copy exists.
  using hold = std::shared_ptr<const void>;

  explicit letter_allowance(const failure_policy& policy) noexcept;

  /// Gives back one letter for each of these records. While no letter is missing, it only reads one value.
  void on_processed(std::size_t count = 1) noexcept {
    if (taken_.load(std::memory_order_relaxed) > 0) give_back(count);
  }
  /// Returns false if no letter is left.
  [[nodiscard]] bool take(steady_time now);
  /// For a record that has attempts left: sets one letter aside for it, if possible. In a parallel loop, the good
  /// records around it are processed while it backs off, and would otherwise give nothing back. `attempt` starts at 1.
  void reserve(const record_view& record, std::int32_t attempt, steady_time now);
  /// Returns false if no letter was set aside for the record. While new records only fail, it also does that for those
  /// that were set aside before the last success: a service often fails some calls before it goes down.
  [[nodiscard]] bool take_reserved(const record_view& record);

  /// For a record that take() has refused. `cause` is its failure.
  [[nodiscard]] hold hold_back(const topic_partition& where, const error& cause, steady_time now);
  [[nodiscard]] std::vector<stall> stalls(steady_time now) const;
  /// The error to log about the records that are held back, if one is due.
  [[nodiscard]] std::optional<std::string> take_log_line();

 private:
  struct held_partition {
    steady_time since;
    error last_error;
  };

  /// The hash of the topic's name, the partition and the offset.
  using record_id = std::tuple<std::size_t, std::int32_t, std::int64_t>;

  [[nodiscard]] static record_id id_of(const record_view& record) noexcept;
  void give_back(std::size_t count) noexcept;
  /// These two need the lock.
  void refill(steady_time now) noexcept;
  [[nodiscard]] bool take_locked(steady_time now) noexcept;

  /// Negative: no limit.
  const std::int32_t limit_;
  const std::chrono::milliseconds refill_interval_;

  mutable std::mutex mutex_;
  /// Changed only with the lock, as is `has_log_line_`.
  std::atomic<std::int64_t> taken_{0};
  /// The time up to which letters were given back.
  steady_time refilled_at_{};
  /// How often processed records have given letters back.
  std::uint64_t success_count_ = 0;
  /// Since then, a new record has failed and found no letter left.
  bool suspects_outage_ = false;
  /// With `success_count_` as of the reservation. A record that succeeds after all, or goes to another member, stays
  /// here until newer ones push it out.
  std::map<record_id, std::uint64_t> reserved_;
  std::deque<record_id> reserved_in_order_;
  std::map<topic_partition, std::weak_ptr<held_partition>> held_;
  std::atomic<bool> has_log_line_{false};
  std::string log_line_;
  steady_time may_log_at_ = steady_time::min();
};

}  // namespace kafka::client
