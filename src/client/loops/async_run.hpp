// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <chrono>
#include <exception>
#include <functional>
#include <kafka/async.hpp>
#include <memory>

#include "client/async/async_operation.hpp"
#include "client/engine/consumer_engine.hpp"
#include "client/loops/loop_control.hpp"
#include "client/progress/loop_options.hpp"

namespace kafka::async {

/// How an async_run starts and ends, whatever its concurrency. Its strand acts as the consumer's polling thread. Once
/// the loop has started, completion handlers on the executor own this object, so it is destroyed at the latest with the
/// execution context.
class run_operation : public client::async_loop, public std::enable_shared_from_this<run_operation> {
 public:
  struct arguments {
    std::shared_ptr<client::consumer_engine> engine;
    std::shared_ptr<client::async_operation<>> done;
    client::loop_options options;
    consumer::any_handler handler;
  };

  /// Starts the loop, or returns the reason why it cannot start.
  [[nodiscard]] error start();
  void wake() final;

 protected:
  explicit run_operation(arguments&& given);
  ~run_operation() = default;

  /// Does what can be done now, and arranges for its next call. Calls complete() in the end.
  virtual void advance() = 0;
  virtual void cancel_handlers() = 0;
  /// Ends the loop's use of the consumer_engine. Records count as processed, and so get committed, if their handlers
  /// have returned. The other polled records will be read again.
  virtual void detach() = 0;

  [[nodiscard]] static error closed() { return {client_errc::closed, "the consumer was closed"}; }
  /// Ends the loop with the result `why`. May be called on any thread. If `after_detaching` is set, the loop calls
  /// detach() without waiting for the record handlers, and then calls `after_detaching`.
  void interrupt(error why, bool cancels_handlers, std::function<void()> after_detaching);
  [[nodiscard]] bool must_stop() const noexcept {
    return is_interrupted_.load(std::memory_order_relaxed) || engine_->loops_stopped();
  }

  /// Makes the loop end with the result `why`, unless an earlier call has already set a result.
  void end_with(error why) {
    if (!std::exchange(is_ending_, true)) outcome_ = std::move(why);
  }

  /// The same for the exception of a handler. `record` may be null.
  void end_with(const std::exception_ptr& thrown, const record_view* record);
  /// Calls advance() at this time, instead of the time that was given before.
  void advance_by(steady_time when);
  /// The same when the engine has something, and at `by` or after a second even without records. That keeps
  /// max.poll.interval.ms from expiring, and only a poll reports a failed commit.
  void wait_for_records(steady_time by);
  /// For a loop that is ending and not detached. At stop_timeout, detaches it and cancels its handlers.
  void heed_deadline();
  void complete();

  const std::shared_ptr<client::consumer_engine> engine_;
  client::loop_options options_;
  consumer::any_handler handler_;
  client::loop_control control_;
  const boost::asio::strand<boost::asio::any_io_executor> strand_;
  /// Set as soon as a cancellation or a close is requested, before the strand processes the request, so that the
  /// handler gets no further record.
  std::atomic<bool> is_interrupted_{false};
  /// The same, if the request does not let the handlers finish.
  std::atomic<bool> is_cut_short_{false};
  bool is_ending_ = false;
  bool is_over_ = false;

 private:
  /// A timer that never expires. Its pending wait keeps this object alive until complete() cancels the wait.
  boost::asio::steady_timer owner_;
  boost::asio::steady_timer pause_;
  const std::shared_ptr<client::async_operation<>> done_;
  error outcome_;
};

/// The loop for a concurrency above 1.
[[nodiscard]] std::shared_ptr<run_operation> make_concurrent_run(run_operation::arguments&& given);

}  // namespace kafka::async
