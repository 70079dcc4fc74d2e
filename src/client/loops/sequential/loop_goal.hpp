// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>

#include <kafka/error.hpp>

#include "base/time.hpp"
#include "client/progress/loop_options.hpp"

namespace kafka::client {

class consumer_engine;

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

/// See catch_up_goal, whose header only its own source may include.
[[nodiscard]] std::shared_ptr<loop_goal> make_catch_up_goal(consumer_engine& engine, const loop_options& options);

}  // namespace kafka::client
