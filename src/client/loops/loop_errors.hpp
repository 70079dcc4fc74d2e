// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <kafka/error.hpp>

#include "client/engine/consumer_engine.hpp"
#include "client/loops/loop_control.hpp"
#include "client/progress/loop_options.hpp"

namespace kafka::client {

/// Decides which errors of the consumer a loop reports, and which end the loop. For the polling thread.
class loop_errors {
 public:
  loop_errors(consumer_engine& engine, const loop_options& options) : engine_(engine), on_error_(options.on_error) {}

  /// Throws if the consumer's membership in its group has already ended.
  void check_membership() const;
  /// Throws the exception of a listener, and reports a commit that has failed.
  void check_background_errors();
  /// The same, and then reports or throws the error of a poll, if there is one.
  void check_poll(const error& failure);
  /// loop_control::report with the application's error handler.
  void report_handler_failures(loop_control& control) const { control.report(on_error_); }

 private:
  [[nodiscard]] bool ends_loop(const error& failure) const;

  consumer_engine& engine_;
  const loop_options::error_handler& on_error_;
};

}  // namespace kafka::client
