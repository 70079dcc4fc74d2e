// SPDX-License-Identifier: Apache-2.0
#include "client/loops/consumer_loop.hpp"

#include <algorithm>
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

/// The blocking loop. `handle` processes the records in hand, and returns how many the next poll may have.
template <class Handle>
void run_polls(consumer_engine& engine, const loop_options& options, const Handle& handle) {
  loop_steps steps(engine, options);
  const std::stop_callback wake(options.stop, [&] { engine.nudge(); });
  const std::function<bool()> must_stop = [&] { return options.stop.stop_requested() || engine.loops_stopped(); };
  for (std::size_t records_max = engine.config().poll_records_max; !must_stop();) {
    const loop_steps::polled result = steps.poll(records_max, must_stop);
    if (result == loop_steps::polled::nothing) (void)engine.wait(after(patience), must_stop);
    if (result == loop_steps::polled::records && !must_stop()) records_max = handle(steps);
  }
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

loop_steps::loop_steps(consumer_engine& engine, const loop_options& options, std::function<bool()> is_on_strand)
    : engine_(engine),
      errors_(engine, options),
      in_hand_(engine, record_loop::style::sequential, std::move(is_on_strand)) {
  errors_.begin();
}

loop_steps::polled loop_steps::poll(std::size_t records_max, const std::function<bool()>& must_stop) {
  end_poll();
  errors_.check({});
  if (must_stop()) return polled::again;
  error failure;
  std::vector<record_chunk> chunks = engine_.poll_unhandled(failure, records_max);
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

void run_records(consumer_engine& engine, const loop_handler<void, const record_view&>& handler,
                 const loop_options& options) {
  run_polls(engine, options, [&](loop_steps& steps) {
    poll_in_hand& in_hand = steps.in_hand();
    for (const record_view& record : in_hand.all()) {
      if (options.stop.stop_requested() || engine.loops_stopped() || engine.is_closed()) break;
      if (!in_hand.receive(record)) continue;
      handler(record, options.stop);
      in_hand.finish();
      if (in_hand.is_sign_due()) steps.keep_alive();
    }
    steps.end_poll();
    return engine.config().poll_records_max;
  });
}

void run_batches(consumer_engine& engine, const loop_handler<void, const records&>& handler,
                 const loop_options& options) {
  const auto longest = engine.config().max_poll_interval / 4;
  std::size_t size = engine.config().poll_records_max;
  run_polls(engine, options, [&](loop_steps& steps) {
    poll_in_hand& in_hand = steps.in_hand();
    const std::size_t count = in_hand.all().size();
    const steady_time begun = std::chrono::steady_clock::now();
    for (const record_view& record : in_hand.all()) (void)in_hand.receive(record);
    const auto iterated = in_hand.watch_iteration();
    handler(in_hand.all(), options.stop);
    // An iteration that ends early counts as in a poll loop: before its next poll, or before it closes.
    const bool is_last = options.stop.stop_requested() || engine.loops_stopped();
    in_hand.finish_first(!iterated->has_begun() ? count : is_last ? iterated->passed() : iterated->reached());
    steps.end_poll();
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
