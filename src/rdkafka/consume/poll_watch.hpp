// SPDX-License-Identifier: Apache-2.0
// max.poll.interval.ms
#pragma once

#include <chrono>

#include "rdkafka/consume/assignment.hpp"

namespace kafka::rdkafka {

/// Passes the application's polls of any queue of the consumer on to the group, and reports when they come too late.
class poll_watch {
 public:
  poll_watch(consumer_context& context, assignment& partitions) : context_(context), partitions_(partitions) {}

  /// Counts as a poll.
  void restart(steady_time now);
  /// Polls are needed only from the first assignment that the application has taken.
  void set_needed(bool is_needed) noexcept { is_needed_ = is_needed; }
  /// An idle member with a long max.poll.interval.ms is checked less often.
  void set_idle(bool is_idle) noexcept { is_idle_ = is_idle; }
  /// Returns when to call it again.
  steady_time check(steady_time now);
  /// How often the engine must hear of polls.
  [[nodiscard]] std::chrono::milliseconds period() const;
  /// From the report until the next poll.
  [[nodiscard]] bool is_late() const noexcept { return is_late_; }
  /// How long the application has not waited in a poll since the consumer was created.
  [[nodiscard]] std::chrono::microseconds handling_time(steady_time now);

 private:
  consumer_context& context_;
  assignment& partitions_;
  steady_time polled_at_{};
  steady_time::duration handling_time_{};
  steady_time measured_at_ = std::chrono::steady_clock::now();
  bool is_needed_ = false;
  bool is_idle_ = false;
  bool is_late_ = false;
};

}  // namespace kafka::rdkafka
