// SPDX-License-Identifier: Apache-2.0
// How a share loop ends, on threads and in coroutines alike, and how long it waits for its dead letters.
//
// A loop stops taking records after stop(), a stop token, a cancellation, close(), a fatal error of its handler or of a
// poll, or an exception from `on_error`. It ends when it has passed the steps of share_loop_end. A dead letter in
// flight holds that up:
//
// | the letter of | the loop waits until |
// |---|---|
// | a record that a handler has just failed (letter_wait) | the producer has a result, or stop_timeout has passed |
// | a last delivery that is still waiting (step::write_letters) | the same, but at most for request_timeout |
//
// No stop or cancellation ends these waits sooner. After close(), a loop leaves the second kind to the closing
// consumer. A write continues after the loop has stopped waiting for it.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <stop_token>

#include "client/engine/share_engine.hpp"
#include "client/loops/share/polled_records.hpp"
#include "client/share/share_attempt.hpp"

namespace kafka::client {

/// Tells a loop's handlers that it is ending, in three stages. Each includes the earlier ones. Any thread may use it.
class share_loop_stop {
 public:
  explicit share_loop_stop(const consumer_config& config) : config_(config) {}

  /// The loop takes no new records. The first call starts stop_timeout.
  void stop() noexcept;
  /// After a terminal cancellation or a close: even the handlers of last deliveries should return.
  void interrupt() noexcept;
  /// Nothing waits for a dead letter any longer. The loop must call this at deadline().
  void time_out() noexcept;

  /// `never` before stop(), and without a stop_timeout.
  [[nodiscard]] steady_time deadline() const noexcept { return deadline_; }
  [[nodiscard]] const std::stop_token& stopped() const noexcept { return stopped_.token; }
  [[nodiscard]] const std::stop_token& timed_out() const noexcept { return timed_out_.token; }
  /// The token for this record's handler. A plain stop does not interrupt a record that may never be delivered again.
  [[nodiscard]] const std::stop_token& token_for(const acquired_record& record) const noexcept {
    return acquired_queue::lease_of(record).may_be_last() ? interrupted_.token : stopped_.token;
  }

 private:
  /// The token is stored, because getting one costs an atomic operation.
  struct stage {
    std::stop_source source;
    const std::stop_token token = source.get_token();
  };

  const consumer_config& config_;
  std::atomic<steady_time> deadline_{never};
  stage stopped_;
  stage interrupted_;
  stage timed_out_;
};

/// Starts the dead letter of a share_attempt, and decides when the loop stops waiting for it.
class letter_wait {
 public:
  /// Calls `done` once, on any thread, and possibly inside this call: with the result of the write, or with timed_out
  /// when stop_timeout has passed. This object must live until then.
  letter_wait(share_attempt& attempt, const share_loop_stop& stop, letter_callback done);

 private:
  std::optional<std::stop_callback<std::function<void()>>> on_timeout_;
};

/// The steps of a loop that has stopped taking records. The loop calls advance() whenever none of its handlers is
/// running, and does what that returns. Not thread-safe.
class share_loop_end {
 public:
  enum class task : std::uint8_t {
    wait,                    ///< Call advance() again after its `wake`.
    handle_last_deliveries,  ///< Call the handler for the records of last_deliveries(), and then advance().
    finish,                  ///< Report what take_error() returns, and end.
  };

  /// With `reports_problems`, take_error() also returns the errors that a poll would have reported.
  share_loop_end(share_engine& engine, const share_loop_stop& stop, bool reports_problems)
      : engine_(engine), stop_(stop), reports_problems_(reports_problems) {}

  /// `wake` is called on any thread, and possibly inside this call.
  [[nodiscard]] task advance(const std::function<void()>& wake);
  /// Skips all remaining steps except step::write_letters. From that step on, it changes nothing.
  void cancel() noexcept {
    if (step_ < step::write_letters) is_cancelled_ = true;
  }
  [[nodiscard]] bool is_cancelled() const noexcept { return is_cancelled_; }

  /// Null except during task::handle_last_deliveries.
  [[nodiscard]] const std::shared_ptr<polled_records>& last_deliveries() const noexcept { return last_deliveries_; }
  /// Returns one error at a time, so that the next poll or close reports the rest if `on_error` throws. Empty if there
  /// is none left.
  [[nodiscard]] error take_error();

 private:
  /// In this order. A step that has nothing to do is skipped.
  enum class step : std::uint8_t {
    finish_handlers,
    /// Sends the acknowledgements, and waits for the fetches in flight. Waiting records are released meanwhile.
    flush,
    /// Handles the records that were not released, because their delivery may be the last.
    handle_last_deliveries,
    flush_again,
    /// Writes dead letters for the last deliveries that still wait, because the producer may be gone by the time that
    /// the consumer closes.
    write_letters,
    done,
  };
  /// The engine's operation that the current step waits for.
  struct operation {
    std::atomic<bool> is_complete{false};
    error result;
  };

  [[nodiscard]] bool must_wait() const noexcept;
  [[nodiscard]] steady_time deadline_of_step() const;
  void note_flush_result();
  task begin_flush(step which, const std::function<void()>& wake);
  task begin_last_deliveries(const std::function<void()>& wake);
  task begin_letters(const std::function<void()>& wake);
  /// Returns the callback for the engine.
  static std::function<void(error)> completion_of(std::shared_ptr<operation> started, std::function<void()> wake);

  share_engine& engine_;
  const share_loop_stop& stop_;
  const bool reports_problems_;
  step step_ = step::finish_handlers;
  bool is_cancelled_ = false;
  std::shared_ptr<operation> awaited_;
  std::shared_ptr<polled_records> last_deliveries_;
  error flush_failure_;
};

}  // namespace kafka::client
