// SPDX-License-Identifier: Apache-2.0
#include "client/loops/sequential/consumer_loop.hpp"

#include <algorithm>
#include <exception>
#include <functional>

#include "client/loops/sequential/batch_calls.hpp"
#include "client/loops/sequential/sequential_loop.hpp"

namespace kafka::client {

namespace {

constexpr std::chrono::seconds idle_wait_max{1};

/// For a catch block. A thread that exits or is cancelled unwinds without an exception_ptr, and must not be stopped.
std::exception_ptr caught() {
  std::exception_ptr out = std::current_exception();
  if (!out) throw;
  return out;
}

/// Polls until the loop is stopped or has reached its goal. `handle` processes the current poll, and returns how many
/// records the next one may have.
template <class Handle>
void poll_until_stopped(consumer_engine& engine, const loop_control& control, sequential_loop& loop,
                        const Handle& handle) {
  const std::function<bool()> must_stop = [&] { return control.is_stopped() || loop.has_reached_goal(); };
  std::size_t records_max = engine.config().poll_records_max;
  while (!must_stop()) {
    switch (loop.poll(records_max, must_stop)) {
      case sequential_loop::poll_result::records:
        if (!must_stop()) records_max = handle(loop);
        break;
      case sequential_loop::poll_result::nothing:
        (void)engine.wait(std::min(after(idle_wait_max), loop.next_retry()), must_stop);
        break;
      case sequential_loop::poll_result::again:
        break;
    }
  }
}

/// Waits until the loop may end. Keeps the first exception in `thrown`.
void await_shutdown(consumer_engine& engine, sequential_loop& loop, std::exception_ptr& thrown) {
  for (;;) {
    try {
      if (loop.continue_shutdown(shutdown_mode::graceful) == shutdown_step::finish) return;
      (void)engine.wait_for([] { return false; }, engine.wakeups(), after(sequential_loop::shutdown_interval), {});
    } catch (...) {
      const std::exception_ptr latest = caught();
      if (!thrown) thrown = latest;
    }
  }
}

/// The blocking loop. `goal` may be null.
template <class Handle>
void run_polls(consumer_engine& engine, const loop_options& options, loop_control& control, loop_goal* goal,
               const Handle& handle) {
  sequential_loop loop(engine, options, control, nullptr, goal);
  std::exception_ptr thrown;
  try {
    poll_until_stopped(engine, control, loop, handle);
  } catch (...) {
    thrown = caught();
  }
  await_shutdown(engine, loop, thrown);
  if (thrown) std::rethrow_exception(thrown);
}

void keep_alive_if_due(sequential_loop& loop) {
  if (!loop.current().is_keep_alive_due()) return;
  loop.current().schedule_next_keep_alive();
  loop.keep_alive();
}

void handle_records(consumer_engine& engine, const loop_control& control, sequential_loop& loop,
                    const loop_handler<void, const record_view&>& handler) {
  current_poll& poll = loop.current();
  for (const record_view& record : poll.all()) {
    if (control.is_stopped() || engine.is_closed()) break;
    if (!poll.receive(record)) continue;
    std::exception_ptr thrown;
    try {
      handler(record, poll.stop());
    } catch (...) {
      thrown = caught();
    }
    poll.on_handler_ended(thrown);
    keep_alive_if_due(loop);
  }
}

void handle_batches(consumer_engine& engine, const loop_control& control, sequential_loop& loop, batch_calls& calls,
                    const loop_handler<void, const records&>& handler) {
  calls.begin(loop.current());
  while (!control.is_stopped() && !engine.is_closed()) {
    const records* const batch = calls.next();
    if (!batch) break;
    std::exception_ptr thrown;
    try {
      handler(*batch, calls.stop());
    } catch (...) {
      thrown = caught();
    }
    calls.on_handler_ended(thrown);
    if (calls.has_more()) keep_alive_if_due(loop);
  }
  calls.end();
}

}  // namespace

void run_records(consumer_engine& engine, const loop_handler<void, const record_view&>& handler,
                 const loop_options& options, loop_goal* goal) {
  loop_control control(engine, options.stop, handler.takes_token());
  run_polls(engine, options, control, goal, [&](sequential_loop& loop) {
    handle_records(engine, control, loop, handler);
    loop.end_poll();
    return engine.config().poll_records_max;
  });
}

void run_batches(consumer_engine& engine, const loop_handler<void, const records&>& handler,
                 const loop_options& options) {
  loop_control control(engine, options.stop, handler.takes_token());
  batch_calls calls(engine, control);
  run_polls(engine, options, control, nullptr, [&](sequential_loop& loop) {
    handle_batches(engine, control, loop, calls, handler);
    loop.end_poll();
    return calls.records_max();
  });
}

}  // namespace kafka::client
