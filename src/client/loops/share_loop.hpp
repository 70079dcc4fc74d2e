// SPDX-License-Identifier: Apache-2.0
// What the loops of share consumers have in common, on threads and in coroutines.
#pragma once

#include <atomic>
#include <exception>
#include <vector>

#include "client/engine/share_engine.hpp"

namespace kafka::client {

/// The result of a poll, of which each free worker takes the next record.
struct share_supply {
  explicit share_supply(acquired_records polled);

  [[nodiscard]] bool is_used_up() const noexcept { return next_ >= records_.size(); }
  /// The next record that may be started; null at the end. Any thread.
  [[nodiscard]] const acquired_record* take() noexcept {
    for (std::size_t at = next_++; at < records_.size(); at = next_++) {
      if (acquired_queue::hand_over(records_[at])) return &records_[at];
    }
    return nullptr;
  }
  /// Returns the records that nobody has taken to the engine. No taken one may still be in work.
  void put_back(share_engine& engine) { engine.put_back(std::move(owner_)); }

 private:
  acquired_records owner_;
  std::vector<acquired_record> records_;
  std::atomic<std::size_t> next_{0};
};

/// How many records a worker will soon need.
class share_appetite {
 public:
  /// Records that failed count only with their time: a handler that fails fast says nothing about one that works.
  void learn(steady_time::duration spent, std::size_t succeeded) noexcept;
  [[nodiscard]] share_demand demand(const share_engine& engine, std::size_t free_workers) const noexcept;

 private:
  std::size_t records_ = 1;
  steady_time valid_until_{};
};

/// Retries a record whose handler has thrown, unless it has a decision. Returns what to report.
[[nodiscard]] error retry_after(const acquired_record& record, const std::exception_ptr& thrown);

}  // namespace kafka::client
