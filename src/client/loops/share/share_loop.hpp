// SPDX-License-Identifier: Apache-2.0
// What the loops of share consumers have in common, on threads and in coroutines.
#pragma once

#include <atomic>
#include <chrono>
#include <exception>
#include <stop_token>
#include <vector>

#include "client/engine/share_engine.hpp"
#include "client/share/share_attempt.hpp"

namespace kafka::client {

/// The records of one poll. Each free worker takes the next one.
struct share_supply {
  explicit share_supply(acquired_records polled);

  [[nodiscard]] bool is_used_up() const noexcept { return next_ >= records_.size(); }
  /// Returns the next record whose handler may be started, or null if none is left. Callable from any thread.
  [[nodiscard]] const acquired_record* take() noexcept {
    for (std::size_t at = next_++; at < records_.size(); at = next_++) {
      if (acquired_queue::hand_over(records_[at])) return &records_[at];
    }
    return nullptr;
  }
  /// Returns the unstarted records to the engine's queue. Call it only when no handler is running for a record of this
  /// poll.
  void put_back(share_engine& engine) { engine.put_back(std::move(owner_)); }

 private:
  acquired_records owner_;
  std::vector<acquired_record> records_;
  std::atomic<std::size_t> next_{0};
};

/// Estimates from a worker's recent speed how many records it will soon need.
class share_appetite {
 public:
  explicit share_appetite(share_engine& engine) noexcept : engine_(engine) {}

  /// Updates the estimate. Failed records count towards `spent` but not towards `succeeded`, because a quick failure
  /// says nothing about how long successful handling takes.
  void learn(steady_time::duration spent, std::size_t succeeded) noexcept;
  [[nodiscard]] share_demand demand(std::size_t free_workers) const noexcept;

 private:
  share_engine& engine_;
  std::size_t records_ = 1;
  steady_time valid_until_{};
};

/// The stages of a loop's end. Outside a loop, the tokens are empty.
struct ending_tokens {
  std::stop_token stopped;
  /// stop_timeout has passed, the loop had a terminal cancellation, or the consumer was closed.
  std::stop_token aborted;
  /// stop_timeout has passed, so nothing waits for a dead letter any longer.
  std::stop_token overdue;

  /// A plain stop does not interrupt a record that the group may never deliver again.
  [[nodiscard]] const std::stop_token& for_handler(const acquired_record& record) const noexcept {
    return acquired_queue::lease_of(record).may_be_last() ? aborted : stopped;
  }
};

/// Triggers ending_tokens, and holds the one deadline of an ending loop. Each stage includes the earlier ones. Any
/// thread may use it.
class loop_ending {
 public:
  explicit loop_ending(const consumer_config& config) : config_(config) {}

  /// The first call sets the deadline.
  void stop() noexcept;
  void interrupt() noexcept {
    stop();
    aborted_.request_stop();
  }
  /// The loop must call this at the deadline.
  void expire() noexcept {
    interrupt();
    overdue_.request_stop();
  }
  [[nodiscard]] const ending_tokens& tokens() const noexcept { return tokens_; }
  [[nodiscard]] steady_time deadline() const noexcept { return deadline_; }
  [[nodiscard]] steady_time flush_deadline() const;
  /// A flush that the deadline ends has not failed: its acknowledgements are still sent, and closing waits for them.
  [[nodiscard]] error failure_of_flush(const error& late) const {
    return std::chrono::steady_clock::now() < deadline() ? late : error();
  }

 private:
  const consumer_config& config_;
  std::atomic<steady_time> deadline_{never};
  std::stop_source stopped_;
  std::stop_source aborted_;
  std::stop_source overdue_;
  const ending_tokens tokens_{stopped_.get_token(), aborted_.get_token(), overdue_.get_token()};
};

/// The result of a dead letter that a loop has stopped waiting for.
[[nodiscard]] inline error letter_too_late() {
  return error(client_errc::timed_out, "the loop's stop_timeout has passed").with_outcome(write_outcome::unknown);
}

/// Calls the handler, and writes the dead letter if one is needed. The results are in `attempt`.
void make_attempt(share_attempt& attempt, const share_consumer::any_handler& handler, const ending_tokens& ending);

/// Retries a record whose handler has thrown, unless the handler has already acknowledged the record. Returns the error
/// to report.
[[nodiscard]] error retry_after(const acquired_record& record, const std::exception_ptr& thrown);

}  // namespace kafka::client
