// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>

#include "base/time.hpp"
#include "client/engine/consumer_engine.hpp"
#include "client/loops/loop_control.hpp"
#include "client/loops/loop_errors.hpp"
#include "client/loops/sequential/current_poll.hpp"
#include "client/loops/sequential/loop_goal.hpp"
#include "client/progress/loop_options.hpp"
#include "client/progress/shutdown_rule.hpp"

namespace kafka::client {

/// The steps of a loop that passes records to its handler in order, and commits them. run, run_batches, catch_up and
/// their asynchronous forms differ only in how they call the handler and how they wait. For the loop's thread or
/// strand.
class sequential_loop {
 public:
  /// How often a loop that shuts down checks whether its dead letters are written.
  static constexpr std::chrono::milliseconds shutdown_interval{10};

  /// Throws if the membership has already ended. For `is_on_strand` see current_poll. `goal` may be null; otherwise
  /// polls update it.
  sequential_loop(consumer_engine& engine, const loop_options& options, loop_control& control,
                  std::function<bool()> is_on_strand = nullptr, loop_goal* goal = nullptr);

  enum class poll_result : std::uint8_t {
    records,  ///< They are in current().
    nothing,  ///< Wait until the engine has something, or until next_retry().
    again,    ///< An error was reported, or the loop must stop or has reached its goal.
  };
  /// Commits the last poll, reports errors, and polls at most this many records unless `must_stop`.
  [[nodiscard]] poll_result poll(std::size_t records_max, const std::function<bool()>& must_stop);
  [[nodiscard]] current_poll& current() noexcept { return current_; }
  [[nodiscard]] steady_time next_retry() noexcept {
    return std::min({current_.failures().next_check(), control_.next_report(), goal_ ? goal_->next_update() : never});
  }
  [[nodiscard]] bool has_reached_goal() const noexcept { return goal_ && goal_->is_reached(); }
  /// For use between records. Commits, and applies the group's changes.
  void keep_alive();
  /// Commits the processed records of the last poll. The others are read again.
  void end_poll();
  /// For a loop that is ending, and has no running handler. Until this returns `finish`, call it again after
  /// `shutdown_interval`, and also after an exception.
  [[nodiscard]] shutdown_step continue_shutdown(shutdown_mode mode);

 private:
  /// Returns whether it is reached.
  [[nodiscard]] bool update_goal();

  consumer_engine& engine_;
  loop_control& control_;
  loop_goal* const goal_;
  loop_errors errors_;
  current_poll current_;
};

}  // namespace kafka::client
