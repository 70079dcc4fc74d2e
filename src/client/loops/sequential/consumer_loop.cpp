// SPDX-License-Identifier: Apache-2.0
#include "client/loops/sequential/consumer_loop.hpp"

#include <algorithm>
#include <exception>
#include <list>
#include <stop_token>
#include <string>
#include <utility>

#include "protocol/records/iteration_mark.hpp"

namespace kafka::client {

namespace {

constexpr std::chrono::seconds patience{1};
/// Longer than the loop's own interval, so that only a slow record causes a further commit.
constexpr std::chrono::milliseconds overdue{200};

/// Adds a handled record to `done`. `last` is the entry of the record before it.
void note(group::offsets::positions& done, group::offsets::positions::value_type*& last, const record_view& record) {
  if (!last || last->first.partition != record.partition() || last->first.topic != record.topic()) {
    last = &*done.try_emplace({std::string(record.topic()), record.partition()}).first;
  }
  last->second.offset = record.offset() + 1;
  last->second.leader_epoch = record.leader_epoch();
}

/// For a catch block. A thread that exits or is cancelled unwinds without an exception_ptr, and must not be stopped.
std::exception_ptr caught() {
  std::exception_ptr out = std::current_exception();
  if (!out) throw;
  return out;
}

/// The blocking loop. `handle` processes the records in hand, and returns how many the next poll may have.
template <class Handle>
void run_polls(consumer_engine& engine, const loop_options& options, loop_control& control, const Handle& handle) {
  loop_steps steps(engine, options, control);
  const std::function<bool()> must_stop = [&] { return control.is_stopped(); };
  std::exception_ptr thrown;
  for (std::size_t records_max = engine.config().poll_records_max;;) try {
      if (thrown || must_stop()) {
        if (steps.wind_down()) break;
        (void)engine.wait_for([] { return false; }, engine.wakeups(), after(loop_steps::letter_interval), {});
        continue;
      }
      const loop_steps::polled result = steps.poll(records_max, must_stop);
      if (result == loop_steps::polled::nothing)
        (void)engine.wait(std::min(after(patience), steps.in_hand().look_at()), must_stop);
      if (result == loop_steps::polled::records && !must_stop()) records_max = handle(steps);
    } catch (...) {
      const std::exception_ptr latest = caught();
      if (!thrown) thrown = latest;
    }
  if (thrown) std::rethrow_exception(thrown);
}

/// Calls `handle` with each record in hand and its index. It returns false if the record is to be read again.
template <class Handle>
void handle_each(consumer_engine& engine, const loop_control& control, loop_steps& steps, const Handle& handle) {
  poll_in_hand& in_hand = steps.in_hand();
  std::size_t count = 0;
  for (const record_view& record : in_hand.all()) {
    if (control.is_stopped() || engine.is_closed()) break;
    const std::size_t index = count++;
    if (!in_hand.receive(record)) continue;
    std::exception_ptr thrown;
    bool is_handled = true;
    try {
      is_handled = handle(record, index);
    } catch (...) {
      thrown = caught();
    }
    is_handled ? void(in_hand.settle(thrown)) : in_hand.leave();
    if (in_hand.is_sign_due()) steps.keep_alive();
  }
}

using batch_handler = loop_handler<void, const records&>;

/// How many records of a batch its handler has processed. An iteration that ends early counts as in a poll loop: before
/// its next poll, or before it closes.
std::size_t processed_of(const records& batch, const iteration_mark& iterated, const loop_control& control) {
  return !iterated.has_begun() ? batch.size() : control.is_stopped() ? iterated.passed() : iterated.reached();
}

/// Passes all records in hand at once. Returns false if they are to be retried one by one.
bool handle_batch(poll_in_hand& in_hand, loop_control& control, const batch_handler& handler) {
  std::stop_source source(std::nostopstate);
  std::list<std::stop_callback<std::function<void()>>> links;
  in_hand.for_each_token([&](const std::stop_token& one) {
    if (!one.stop_possible()) return;
    if (links.empty()) source = {};
    links.emplace_back(one, [&source] { source.request_stop(); });
  });
  const std::stop_token stop = source.get_token();
  for (const record_view& record : in_hand.all()) (void)in_hand.receive(record);
  const auto iterated = in_hand.watch_iteration();
  try {
    if (!control.is_interrupted(stop)) handler(in_hand.all(), stop);
    if (!control.is_interrupted(stop)) in_hand.finish_first(processed_of(in_hand.all(), *iterated, control));
  } catch (...) {
    const std::exception_ptr thrown = caught();
    if (control.excuses(stop)) return true;
    if (!control.has_policy()) throw;
    control.add_report(cause_of(thrown).with_context("a batch of " + std::to_string(in_hand.all().size()) +
                                                     " records is retried record by record"));
    in_hand.restart();
    return false;
  }
  return true;
}

/// Passes each record in hand as a batch of its own.
void handle_singly(consumer_engine& engine, const loop_control& control, loop_steps& steps,
                   const batch_handler& handler) {
  auto next = steps.in_hand().chunks().begin();
  record_chunk rest;
  std::size_t at = 0;  // the index of the first record of `rest`
  handle_each(engine, control, steps, [&](const record_view&, std::size_t index) {
    for (; index >= at + rest.count; rest = *next++) at += rest.count;
    rest.skip(index - std::exchange(at, index));
    std::vector<record_chunk> one{rest};
    one.front().count = 1;
    records batch(std::move(one));
    const auto iterated = iteration_mark::attach_to(batch);
    handler(batch, steps.in_hand().stop());
    return processed_of(batch, *iterated, control) == 1;
  });
}

}  // namespace

group::offsets::positions ends_of(const records& handled) {
  group::offsets::positions out;
  group::offsets::positions::value_type* last = nullptr;
  for (const record_view& record : handled) note(out, last, record);
  return out;
}

void loop_errors::begin() const {
  if (error ended = engine_.end_of_membership()) throw ended;
}

void loop_errors::check(const error& failed_poll) {
  if (engine_.is_abandoned()) return;
  if (const std::exception_ptr thrown = engine_.take_listener_exception()) std::rethrow_exception(thrown);
  const error not_stored = engine_.take_loop_failure();
  if (not_stored && on_error_) on_error_(not_stored);
  if (!failed_poll || engine_.is_abandoned()) return;
  const bool is_end = failed_poll == client_errc::closed || engine_.end_of_membership();
  const bool is_refused = (engine_.is_refused() && needs_help(failed_poll)) ||
                          exceeds_login_limit(failed_poll, engine_.config().connection.security);
  const bool is_unheard = !on_error_ && is_refused;
  if ((is_end || is_unheard) && !failed_poll.retriable()) throw error(failed_poll);
  if (on_error_) return on_error_(failed_poll);
  if (const log_handler& log = engine_.config().log) log(log_level::error, failed_poll.what());
}

loop_steps::loop_steps(consumer_engine& engine, const loop_options& options, loop_control& control,
                       std::function<bool()> is_on_strand)
    : engine_(engine),
      control_(control),
      errors_(engine, options),
      in_hand_(engine, control, record_loop::style::sequential, std::move(is_on_strand)) {
  errors_.begin();
}

loop_steps::polled loop_steps::poll(std::size_t records_max, const std::function<bool()>& must_stop) {
  end_poll();
  errors_.report(control_);
  errors_.check({});
  if (must_stop()) return polled::again;
  error failure;
  std::vector<record_chunk> chunks = in_hand_.take_due();
  if (chunks.empty()) chunks = engine_.poll_unhandled(failure, records_max);
  if (!chunks.empty()) {
    failure = in_hand_.begin(std::move(chunks));
    if (in_hand_.all().size() > 1) engine_.commit_by(after(overdue));
    if (!failure) return polled::records;
  }
  errors_.check(failure);
  engine_.commit_progress();  // callbacks may have sought
  return failure ? polled::again : polled::nothing;
}

void loop_steps::keep_alive() {
  in_hand_.report_progress();
  errors_.report(control_);
  if (engine_.config().group_id.empty()) return;
  engine_.commit_progress();
  engine_.keep_alive();
  errors_.check({});
  engine_.commit_by(after(overdue));
}

void loop_steps::end_poll() {
  if (in_hand_.all().empty()) return;
  in_hand_.end();
  engine_.commit_progress();
}

bool loop_steps::wind_down() {
  control_.stop();
  const bool is_over = !control_.awaits_letters(control_.signals()->stopped_at(), nullptr);
  in_hand_.note_letters();
  errors_.report(control_);
  return is_over;
}

void run_records(consumer_engine& engine, const loop_handler<void, const record_view&>& handler,
                 const loop_options& options) {
  loop_control control(engine, options.stop, handler.takes_token());
  run_polls(engine, options, control, [&](loop_steps& steps) {
    handle_each(engine, control, steps,
                [&](const record_view& record, std::size_t) { return handler(record, steps.in_hand().stop()), true; });
    steps.end_poll();
    return engine.config().poll_records_max;
  });
}

void run_batches(consumer_engine& engine, const batch_handler& handler, const loop_options& options) {
  const auto longest = engine.config().max_poll_interval / 4;
  std::size_t size = engine.config().poll_records_max;
  loop_control control(engine, options.stop, handler.takes_token());
  run_polls(engine, options, control, [&](loop_steps& steps) {
    poll_in_hand& in_hand = steps.in_hand();
    const std::size_t count = in_hand.all().size();
    const steady_time begun = std::chrono::steady_clock::now();
    const bool is_single = control.has_policy() && (count == 1 || in_hand.has_failures());
    const bool is_handled = !is_single && handle_batch(in_hand, control, handler);
    if (!is_handled) handle_singly(engine, control, steps, handler);
    steps.end_poll();
    if (!is_handled && count > 1) return size;
    // The handler is too slow for such batches: the group would revoke the same one again and again.
    const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begun;
    if (took > longest) {
      size = std::max<std::size_t>(1, static_cast<std::size_t>(static_cast<double>(count) * (longest / took)));
    } else {
      size = std::min(engine.config().poll_records_max, std::max(size, 2 * count));
    }
    return size;
  });
}

}  // namespace kafka::client
