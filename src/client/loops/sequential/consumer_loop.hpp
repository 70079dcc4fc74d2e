// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>

#include <kafka/consumer.hpp>
#include <kafka/error.hpp>
#include <kafka/record.hpp>

#include "client/engine/consumer_engine.hpp"
#include "client/loops/loop_control.hpp"
#include "client/loops/sequential/current_poll.hpp"
#include "client/progress/loop_options.hpp"
#include "group/offsets.hpp"

namespace kafka::client {

/// Decides for the loops of consumer::run which errors are reported, and which end the loop.
class loop_errors {
 public:
  loop_errors(consumer_engine& engine, const loop_options& options) : engine_(engine), on_error_(options.on_error) {}

  /// Throws if the membership has already ended.
  void begin() const;
  /// Handles the errors of a poll, and of commits before it. Errors that the loop can survive are reported. Others are
  /// thrown, and so are those that a person must fix if there is no error handler to report them to. So is the
  /// exception of a listener.
  void check(const error& failed_poll);
  void report(loop_control& control) const { control.report(on_error_); }

 private:
  consumer_engine& engine_;
  const loop_options::error_handler& on_error_;
};

/// The steps of a loop that passes records to its handler in order, and commits them. run, run_batches and async_run
/// differ only in how they call the handler and how they wait. For the loop's thread or strand.
class loop_steps {
 public:
  /// Throws if the membership has already ended. For `is_on_strand` see poll_in_hand.
  loop_steps(consumer_engine& engine, const loop_options& options, loop_control& control,
             std::function<bool()> is_on_strand = nullptr);

  enum class polled : std::uint8_t {
    records,  ///< They are in hand.
    nothing,  ///< Wait until the engine has something, or until poll_in_hand::look_at().
    again,    ///< An error was reported, or the loop must stop.
  };
  /// Commits the last poll, reports errors, and takes at most this many records in hand unless `must_stop`.
  [[nodiscard]] polled poll(std::size_t records_max, const std::function<bool()>& must_stop);
  [[nodiscard]] poll_in_hand& in_hand() noexcept { return in_hand_; }
  /// For use between records. Commits, and applies the group's changes.
  void keep_alive();
  /// Commits the processed records of the last poll. The others are read again.
  void end_poll();
  /// For a loop that is ending. Returns false while it waits for dead letters; call it again after `letter_interval`
  /// then, and also after an exception.
  [[nodiscard]] bool wind_down();
  static constexpr std::chrono::milliseconds letter_interval{10};

 private:
  consumer_engine& engine_;
  loop_control& control_;
  loop_errors errors_;
  poll_in_hand in_hand_;
};

/// consumer::run and run_batches. They end when a stop is requested or an exception ends the loop.
void run_records(consumer_engine& engine, const loop_handler<void, const record_view&>& handler,
                 const loop_options& options);
void run_batches(consumer_engine& engine, const loop_handler<void, const records&>& handler,
                 const loop_options& options);

/// Where the records of each partition end: the positions to store when all of them are handled.
[[nodiscard]] group::offsets::positions ends_of(const records& handled);

}  // namespace kafka::client
