// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <kafka/error.hpp>

#include "base/time.hpp"

namespace kafka::client {

/// What ends a sequential loop without a stop. It is an interface so that only programs that call catch_up contain its
/// code. For the loop's thread or strand.
class loop_goal {
 public:
  loop_goal(const loop_goal&) = delete;
  loop_goal& operator=(const loop_goal&) = delete;

  /// Called between polls, when the loop has reported its progress, and before each wait. Throws what ends the loop.
  virtual void update() = 0;
  /// Called before the loop reports the error of a poll. Throws if the loop must end instead.
  virtual void on_poll_error(const error& failure) = 0;
  /// When to call update() again at the latest.
  [[nodiscard]] virtual steady_time next_update() const noexcept = 0;
  /// Once this holds, the loop ends as after a stop.
  [[nodiscard]] virtual bool is_reached() const noexcept = 0;

 protected:
  loop_goal() = default;
  ~loop_goal() = default;
};

}  // namespace kafka::client
