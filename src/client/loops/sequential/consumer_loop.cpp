// SPDX-License-Identifier: Apache-2.0
#include "client/loops/sequential/consumer_loop.hpp"

#include <algorithm>
#include <exception>
#include <list>
#include <span>
#include <stop_token>
#include <string>
#include <utility>

#include "client/loops/sequential/sequential_loop.hpp"
#include "protocol/records/iteration_mark.hpp"

namespace kafka::client {

namespace {

constexpr std::chrono::seconds idle_wait_max{1};

/// For a catch block. A thread that exits or is cancelled unwinds without an exception_ptr, and must not be stopped.
std::exception_ptr caught() {
  std::exception_ptr out = std::current_exception();
  if (!out) throw;
  return out;
}

/// Polls until the loop is stopped. `handle` processes the current poll, and returns how many records the next one may
/// have.
template <class Handle>
void poll_until_stopped(consumer_engine& engine, const loop_control& control, sequential_loop& loop,
                        const Handle& handle) {
  const std::function<bool()> must_stop = [&] { return control.is_stopped(); };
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

/// The blocking loop.
template <class Handle>
void run_polls(consumer_engine& engine, const loop_options& options, loop_control& control, const Handle& handle) {
  sequential_loop loop(engine, options, control);
  std::exception_ptr thrown;
  try {
    poll_until_stopped(engine, control, loop, handle);
  } catch (...) {
    thrown = caught();
  }
  await_shutdown(engine, loop, thrown);
  if (thrown) std::rethrow_exception(thrown);
}

/// Calls `handle` with each record of the current poll and its index. It returns false if the record is to be read
/// again.
template <class Handle>
void handle_each(consumer_engine& engine, const loop_control& control, sequential_loop& loop, const Handle& handle) {
  current_poll& poll = loop.current();
  std::size_t count = 0;
  for (const record_view& record : poll.all()) {
    if (control.is_stopped() || engine.is_closed()) break;
    const std::size_t index = count++;
    if (!poll.receive(record)) continue;
    std::exception_ptr thrown;
    bool is_handled = true;
    try {
      is_handled = handle(record, index);
    } catch (...) {
      thrown = caught();
    }
    if (is_handled) {
      poll.on_handler_ended(thrown);
    } else {
      poll.leave_unprocessed();
    }
    if (poll.is_keep_alive_due()) {
      poll.schedule_next_keep_alive();
      loop.keep_alive();
    }
  }
}

// --- batches

using batch_handler = loop_handler<void, const records&>;

/// How many records of a batch its handler has processed. An iteration that ends early counts as in a poll loop: before
/// its next poll, or before it closes.
std::size_t processed_of(const records& batch, const iteration_mark& iterated, const loop_control& control) {
  if (!iterated.has_begun()) return batch.size();
  if (control.is_stopped()) return iterated.passed();
  return iterated.reached();
}

/// Passes all records of the poll at once. Returns false if they are to be retried one by one.
bool handle_batch(current_poll& poll, loop_control& control, const batch_handler& handler) {
  std::stop_source source(std::nostopstate);
  std::list<std::stop_callback<std::function<void()>>> links;
  poll.for_each_token([&](const std::stop_token& one) {
    if (!one.stop_possible()) return;
    if (links.empty()) source = {};
    links.emplace_back(one, [&source] { source.request_stop(); });
  });
  const std::stop_token stop = source.get_token();
  for (const record_view& record : poll.all()) (void)poll.receive(record);
  const auto iterated = poll.watch_iteration();
  try {
    if (!control.is_interrupted(stop)) handler(poll.all(), stop);
    if (!control.is_interrupted(stop)) poll.mark_first_processed(processed_of(poll.all(), *iterated, control));
  } catch (...) {
    const std::exception_ptr thrown = caught();
    if (control.may_be_caused_by_stop(stop)) return true;
    if (!control.has_policy()) throw;
    control.add_report(cause_of(thrown).with_context("a batch of " + std::to_string(poll.all().size()) +
                                                     " records is retried record by record"));
    poll.restart();
    return false;
  }
  return true;
}

/// Makes batches of one record from the records of a poll.
class single_batches {
 public:
  explicit single_batches(std::span<const record_chunk> chunks) : next_(chunks.begin()) {}

  /// `index` must not decrease from call to call.
  [[nodiscard]] records at(std::size_t index) {
    while (index >= first_index_ + rest_.count) {
      first_index_ += rest_.count;
      rest_ = *next_++;
    }
    rest_.skip(index - first_index_);
    first_index_ = index;
    std::vector<record_chunk> one{rest_};
    one.front().count = 1;
    return records(std::move(one));
  }

 private:
  std::span<const record_chunk>::iterator next_;
  /// The remaining records of the chunk before `next_`, and the index of the first of them.
  record_chunk rest_;
  std::size_t first_index_ = 0;
};

/// Passes each record of the poll as a batch of its own.
void handle_singly(consumer_engine& engine, const loop_control& control, sequential_loop& loop,
                   const batch_handler& handler) {
  single_batches batches(loop.current().chunks());
  handle_each(engine, control, loop, [&](const record_view&, std::size_t index) {
    records batch = batches.at(index);
    const auto iterated = iteration_mark::attach_to(batch);
    handler(batch, loop.current().stop());
    return processed_of(batch, *iterated, control) == 1;
  });
}

/// The failure policy counts the attempts of single records, so it cannot be applied to a larger batch.
bool must_handle_singly(const current_poll& poll, const loop_control& control) {
  if (!control.has_policy()) return false;
  return poll.all().size() == 1 || poll.has_failures();
}

/// The limit for the next batch, after `count` records have taken this long under the limit `size`.
std::size_t next_batch_size(const consumer_config& config, std::size_t size, std::size_t count,
                            std::chrono::duration<double> took) {
  const auto longest = config.max_poll_interval / 4;
  if (took <= longest) return std::min(config.poll_records_max, std::max(size, 2 * count));
  // The handler is too slow for such batches: the group would revoke the same one again and again.
  return std::max<std::size_t>(1, static_cast<std::size_t>(static_cast<double>(count) * (longest / took)));
}

}  // namespace

void run_records(consumer_engine& engine, const loop_handler<void, const record_view&>& handler,
                 const loop_options& options) {
  loop_control control(engine, options.stop, handler.takes_token());
  run_polls(engine, options, control, [&](sequential_loop& loop) {
    handle_each(engine, control, loop, [&](const record_view& record, std::size_t) {
      handler(record, loop.current().stop());
      return true;
    });
    loop.end_poll();
    return engine.config().poll_records_max;
  });
}

void run_batches(consumer_engine& engine, const batch_handler& handler, const loop_options& options) {
  std::size_t size = engine.config().poll_records_max;
  loop_control control(engine, options.stop, handler.takes_token());
  run_polls(engine, options, control, [&](sequential_loop& loop) {
    current_poll& poll = loop.current();
    const std::size_t count = poll.all().size();
    const steady_time begun = std::chrono::steady_clock::now();
    bool is_handled = false;
    if (!must_handle_singly(poll, control)) is_handled = handle_batch(poll, control, handler);
    if (!is_handled) handle_singly(engine, control, loop, handler);
    loop.end_poll();

    // The time of many single calls says nothing about that of a batch.
    const bool was_one_call = is_handled || count == 1;
    if (was_one_call) size = next_batch_size(engine.config(), size, count, std::chrono::steady_clock::now() - begun);
    return size;
  });
}

}  // namespace kafka::client
