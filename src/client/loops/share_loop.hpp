// SPDX-License-Identifier: Apache-2.0
// What the loops of share consumers have in common, on threads and in coroutines.
#pragma once

#include <atomic>
#include <exception>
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

/// The result of a dead letter that a loop has stopped waiting for.
[[nodiscard]] inline error letter_too_late() {
  return error(client_errc::timed_out, "the loop's stop_timeout has passed").with_outcome(write_outcome::unknown);
}

/// Retries a record whose handler has thrown, unless the handler has already acknowledged the record. Returns the error
/// to report.
[[nodiscard]] error retry_after(const acquired_record& record, const std::exception_ptr& thrown);

}  // namespace kafka::client
