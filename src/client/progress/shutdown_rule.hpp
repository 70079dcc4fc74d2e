// SPDX-License-Identifier: Apache-2.0
// Decides when a consumer's loop ends: run, run_batches, run_parallel and async_run. For a share consumer, see
// loops/share/share_loop_end.hpp. A transactional processor has no letter in flight apart from its transaction.
//
// A loop begins to shut down after a stop, a cancellation, a close, or an exception that the failure policy does not
// absorb. A dead letter that the producer cannot write causes such an exception too. From then on, no handler starts.
// The loop waits for its running handlers, and then for its dead letters in flight.
//
// The record of a letter counts as processed only if the letter is acknowledged before the loop ends. Otherwise the
// record is read again later, so its letter may be written twice, but is never lost.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>

#include <kafka/config.hpp>

#include "base/deadline.hpp"
#include "base/time.hpp"

namespace kafka::client {

/// When stop_timeout expires for a shutdown that has begun at `stopped_at`. `never` without either of them.
[[nodiscard]] inline steady_time stop_deadline(const consumer_config& config, steady_time stopped_at) noexcept {
  if (!config.stop_timeout) return never;
  return deadline_after(stopped_at, *config.stop_timeout);
}

/// When a wait for dead letters ends that has begun at `since`: after two seconds, after a quarter of
/// max.poll.interval.ms, or at stop_timeout, whichever comes first.
[[nodiscard]] inline steady_time letter_deadline(const consumer_config& config, steady_time since,
                                                 steady_time stopped_at) noexcept {
  const auto longest = std::min(std::chrono::milliseconds(2000), config.max_poll_interval / 4);
  return std::min(deadline_after(since, longest), stop_deadline(config, stopped_at));
}

enum class shutdown_mode : std::uint8_t {
  graceful,   ///< After a stop or an exception.
  immediate,  ///< An async_run got a terminal cancellation, or its consumer is being closed.
};

struct shutdown_state {
  shutdown_mode mode = shutdown_mode::graceful;
  steady_time stopped_at = never;
  bool has_running_handlers = false;
  /// The producer has neither acknowledged nor failed them yet.
  bool has_letters_in_flight = false;
  bool is_consumer_closed = false;
};

enum class shutdown_step : std::uint8_t {
  wait_for_handlers,
  /// stop_timeout has expired. async_run cancels its handlers. A blocking loop cannot, and keeps waiting.
  cancel_handlers,
  wait_for_letters,
  /// Commit the processed records, and end.
  finish,
};

[[nodiscard]] inline shutdown_step next_shutdown_step(const consumer_config& config, const shutdown_state& state,
                                                      steady_time now) noexcept {
  if (state.has_running_handlers) {
    if (now >= stop_deadline(config, state.stopped_at)) return shutdown_step::cancel_handlers;
    return shutdown_step::wait_for_handlers;
  }
  if (!state.has_letters_in_flight) return shutdown_step::finish;
  if (state.mode == shutdown_mode::immediate) return shutdown_step::finish;
  // A closed consumer could not commit the letters' records any more.
  if (state.is_consumer_closed) return shutdown_step::finish;
  // The time for letters counts from the stop, so slow handlers use it up.
  if (now >= letter_deadline(config, state.stopped_at, state.stopped_at)) return shutdown_step::finish;
  return shutdown_step::wait_for_letters;
}

}  // namespace kafka::client
