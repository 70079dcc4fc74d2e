// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <boost/asio/cancellation_type.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <cstdint>
#include <exception>
#include <functional>
#include <kafka/async.hpp>
#include <memory>

#include "client/async/async_operation.hpp"
#include "client/engine/consumer_engine.hpp"
#include "client/loops/loop_control.hpp"
#include "client/loops/sequential/loop_goal.hpp"
#include "client/progress/loop_options.hpp"
#include "client/progress/shutdown_rule.hpp"

namespace kafka::async {

/// The application's operation that a loop completes, whatever its signature.
struct run_completion {
  run_completion(const std::shared_ptr<client::async_operation<>>& done)
      : run_completion(done, [done](error why) { done->complete(std::move(why)); }) {}
  /// `completes` must complete `done`.
  template <class... Result>
  run_completion(const std::shared_ptr<client::async_operation<Result...>>& done, std::function<void(error)> completes)
      : on_cancel([done](cancel_handler cancel) { done->on_cancel_with_type(std::move(cancel)); }),
        complete(std::move(completes)) {}

  using cancel_handler = std::function<void(boost::asio::cancellation_type)>;
  std::function<void(cancel_handler)> on_cancel;
  std::function<void(error)> complete;
};

/// How an async_run starts and ends, whatever its concurrency. Its strand acts as the consumer's polling thread. Once
/// the loop has started, completion handlers on the executor own this object, so it is destroyed at the latest with the
/// execution context.
class run_operation : public client::async_loop, public std::enable_shared_from_this<run_operation> {
 public:
  struct arguments {
    std::shared_ptr<client::consumer_engine> engine;
    run_completion done;
    client::loop_options options;
    consumer::any_handler handler;
    /// A loop that keeps its handler itself leaves `handler` empty, and sets this.
    bool takes_token = false;
    client::loop_control::letter_sender letter_sender = client::loop_control::letter_sender::policy;
  };

  /// Starts the loop, or returns the reason why it cannot start.
  [[nodiscard]] error start();
  void wake() final;

 protected:
  explicit run_operation(arguments&& given);
  ~run_operation() = default;

  // --- what the derived class does, on the strand

  /// Does what can be done now, and arranges for its next call. Calls complete() in the end.
  virtual void advance() = 0;
  virtual void cancel_handlers() = 0;
  /// Ends the loop's use of the consumer_engine. Records count as processed, and so get committed, if their handlers
  /// have returned. The other polled records will be read again.
  virtual void detach() = 0;

  // --- for any thread

  [[nodiscard]] static error closed() { return {client_errc::closed, "the consumer was closed"}; }
  /// Ends the loop with the result `why`. No handler starts after this call. `then` follows on the strand.
  void interrupt(error why, client::shutdown_mode mode, std::function<void()> then);
  [[nodiscard]] bool must_stop() const noexcept { return is_interrupted() || engine_->loops_stopped(); }
  /// `graceful` unless interrupt() has asked for more.
  [[nodiscard]] client::shutdown_mode requested_mode() const noexcept {
    if (interruption_.load(std::memory_order_relaxed) == interruption::immediate)
      return client::shutdown_mode::immediate;
    return client::shutdown_mode::graceful;
  }

  // --- on the strand: the result

  [[nodiscard]] bool has_result() const noexcept { return phase_ != phase::running; }
  [[nodiscard]] bool is_completed() const noexcept { return phase_ == phase::completed; }
  /// Makes the loop end with the result `why`, unless it already has a result.
  void end_with(error why);
  /// The same for the exception of a handler. `record` may be null.
  void end_with(const std::exception_ptr& thrown, const record_view* record);
  /// The same without an error, unless an interrupt() is on its way to the strand with its own result.
  void end_successfully();
  /// Ends the loop and cancels its handlers if the application has destroyed the consumer.
  void end_if_abandoned();
  /// For shutdown_step::cancel_handlers.
  void on_stop_timeout();
  /// Calls the application's completion handler.
  void complete();

  // --- on the strand: waiting

  /// Calls advance() at this time, instead of the time that was given before.
  void advance_by(steady_time when);
  /// The same when the engine has something, and at `by` or after a second even without records. That keeps
  /// max.poll.interval.ms from expiring, and only a poll reports a failed commit.
  void wait_for_records(steady_time by);

  const std::shared_ptr<client::consumer_engine> engine_;
  client::loop_options options_;
  consumer::any_handler handler_;
  client::loop_control control_;
  const boost::asio::strand<boost::asio::any_io_executor> strand_;

 private:
  /// `ending`: the loop has its result, and shuts down.
  enum class phase : std::uint8_t { running, ending, completed };
  /// The strongest request that interrupt() has got.
  enum class interruption : std::uint8_t { none, graceful, immediate };

  [[nodiscard]] bool is_interrupted() const noexcept {
    return interruption_.load(std::memory_order_relaxed) != interruption::none;
  }
  void on_cancelled(boost::asio::cancellation_type how);

  phase phase_ = phase::running;
  std::atomic<interruption> interruption_{interruption::none};
  /// A timer that never expires. Its pending wait keeps this object alive until complete() cancels the wait.
  boost::asio::steady_timer owner_;
  boost::asio::steady_timer next_advance_;
  const run_completion done_;
  error result_;
};

/// The loop that awaits one record at a time.
[[nodiscard]] std::shared_ptr<run_operation> make_sequential_run(run_operation::arguments&& given);
/// The same, until the goal is reached.
[[nodiscard]] std::shared_ptr<run_operation> make_run_until(std::shared_ptr<client::loop_goal> goal,
                                                            run_operation::arguments&& given);
/// The loop that awaits one batch at a time.
[[nodiscard]] std::shared_ptr<run_operation> make_batch_run(consumer::batch_handler handler,
                                                            run_operation::arguments&& given);
/// The loop for a concurrency above 1.
[[nodiscard]] std::shared_ptr<run_operation> make_concurrent_run(run_operation::arguments&& given);

}  // namespace kafka::async
