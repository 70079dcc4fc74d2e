// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <stop_token>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/error.hpp>

#include "base/process.hpp"
#include "client/engine/client_base.hpp"
#include "client/runtime/runtime.hpp"

namespace kafka::client {

/// Why calls fail after the end of an admin client.
[[nodiscard]] inline error closed_by_user() {
  return {client_errc::closed, "the admin client was closed"};
}

/// The common part of the blocking and the asynchronous admin client: starts calls and delivers their results.
/// Thread-safe.
class admin_engine : public std::enable_shared_from_this<admin_engine> {
 public:
  using callback = std::function<void(completed_call over)>;

  /// Throws kafka::error (invalid_config).
  static std::shared_ptr<admin_engine> make(admin_config config, std::shared_ptr<runtime> running);

  /// `done` is called once, on the strand, after `timeout` at the latest; unset: api_timeout. The core does not see the
  /// call if `stop` is requested first; cancel() must follow then.
  operation_id call(std::shared_ptr<admin_operation> what, callback done,
                    std::optional<std::chrono::milliseconds> timeout = {}, const std::stop_token& stop = {});
  /// Calls its `done` now, with `cancelled`. Its requests that have not left are not sent.
  void cancel(operation_id id);
  /// Accepts no more calls, and ends when the running ones have finished, or at `deadline`. `done` is called on the
  /// strand at the end, with timed_out if calls were left at that time.
  void close(steady_time deadline, std::function<void(error)> done);
  /// Ends everything; unfinished calls fail with `why`. `done` is called on the strand.
  void shut_down(const error& why, std::function<void()> done, steady_time push_by = without_last_push);

  [[nodiscard]] admin_metrics metrics() const { return runtime_->meter().added_to(admin_metrics()); }
  [[nodiscard]] const admin_config& config() const noexcept { return config_; }
  [[nodiscard]] runtime& running() const noexcept { return *runtime_; }

  /// Handles the results of a step of the core; on the strand.
  void take(actions& step);

  admin_engine(admin_config config, std::shared_ptr<runtime> running);

  const process_origin origin;

 private:
  void start(const core_config& settings);
  /// On the strand: ends the client if a close is due.
  void continue_closing();

  const admin_config config_;
  std::shared_ptr<runtime> runtime_;
  pending_calls<completed_call> calls_;

  std::mutex mutex_;  // guards what follows
  bool closed_ = false;
  steady_time close_deadline_ = never;  // the earliest of all closes
  error close_result_;
  std::vector<std::function<void(error)>> closes_;
  bool is_ending_ = false;
};

}  // namespace kafka::client
