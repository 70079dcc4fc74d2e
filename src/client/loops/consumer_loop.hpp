// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <functional>
#include <stop_token>

#include <kafka/consumer.hpp>
#include <kafka/error.hpp>
#include <kafka/record.hpp>

#include "client/engine/consumer_engine.hpp"
#include "client/loops/poll_in_hand.hpp"
#include "group/offsets.hpp"

namespace kafka::client {

/// Decides for the loops of consumer::run which errors are reported, and which end the loop.
class loop_errors {
 public:
  using error_handler = std::function<void(const error& failure)>;

  loop_errors(consumer_engine& engine, const error_handler& on_error) : engine_(engine), on_error_(on_error) {}

  /// Throws if the membership has already ended.
  void begin() const;
  /// Handles the errors of a poll, and of commits before it. Errors that the loop can survive are reported. Others are
  /// thrown, and so are those that a person must fix if there is no error handler to report them to.
  void check(const error& failed_poll);

 private:
  consumer_engine& engine_;
  const error_handler& on_error_;
};

/// Polls and passes the records to a handler, on one thread, until a stop is requested or the handler throws.
class consumer_loop {
 public:
  consumer_loop(consumer_engine& engine, std::stop_token stop, const loop_errors::error_handler& on_error);

  void run(const std::function<void(const record_view& record)>& handler);
  void run_batches(const std::function<void(const records& batch)>& handler);

 private:
  [[nodiscard]] bool must_stop() const noexcept { return stop_.stop_requested() || engine_.loops_stopped(); }
  /// Takes at most this many records in hand. If there are none, waits and returns false.
  bool next(std::size_t records_max);
  /// For use between records. Commits, and applies the group's changes.
  void keep_alive();

  consumer_engine& engine_;
  std::stop_token stop_;
  loop_errors errors_;
  poll_in_hand in_hand_;
};

/// Where the records of each partition end: the positions to store when all of them are handled.
[[nodiscard]] group::offsets::positions ends_of(const records& handled);

}  // namespace kafka::client
