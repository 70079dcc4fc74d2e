// SPDX-License-Identifier: Apache-2.0
#include "client/loops/consumer_loop.hpp"

#include <algorithm>
#include <utility>

namespace kafka::client {

namespace {

constexpr std::chrono::seconds patience{1};

/// Adds a handled record to `done`. `last` is the entry of the record before it.
void note(group::offsets::positions& done, group::offsets::positions::value_type*& last, const record_view& record) {
  if (!last || last->first.partition != record.partition() || last->first.topic != record.topic()) {
    last = &*done.try_emplace({std::string(record.topic()), record.partition()}).first;
  }
  last->second.offset = record.offset() + 1;
  last->second.leader_epoch = record.leader_epoch();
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
  const error not_stored = engine_.take_loop_failure();
  if (not_stored && on_error_) on_error_(not_stored);
  if (!failed_poll || engine_.is_abandoned()) return;
  const bool is_end = failed_poll == client_errc::closed || engine_.end_of_membership();
  const bool is_unheard = !on_error_ && engine_.is_refused() && needs_help(failed_poll);
  if ((is_end || is_unheard) && !failed_poll.retriable()) throw error(failed_poll);
  if (on_error_) return on_error_(failed_poll);
  if (const log_handler& log = engine_.config().log) log(log_level::error, failed_poll.what());
}

consumer_loop::consumer_loop(consumer_engine& engine, std::stop_token stop, const loop_errors::error_handler& on_error)
    : engine_(engine),
      stop_(std::move(stop)),
      errors_(engine, on_error),
      in_hand_(engine, record_loop::style::sequential) {}

bool consumer_loop::next(std::size_t records_max) {
  errors_.check({});
  if (must_stop()) return false;
  error failure;
  std::vector<record_chunk> polled = engine_.poll_unhandled(failure, records_max);
  if (!polled.empty()) {
    in_hand_.begin(std::move(polled));
    return true;
  }
  errors_.check(failure);
  engine_.commit_progress();  // callbacks may have sought
  if (!failure) (void)engine_.wait(after(patience), [this] { return must_stop(); });
  return false;
}

void consumer_loop::run(const std::function<void(const record_view& record)>& handler) {
  const std::stop_callback wake(stop_, [this] { engine_.nudge(); });
  const bool has_group = !engine_.config().group_id.empty();
  errors_.begin();
  while (!must_stop()) {
    if (!next(engine_.config().poll_records_max)) continue;
    for (const record_view& record : in_hand_.all()) {
      if (must_stop() || engine_.is_closed()) break;
      if (!in_hand_.receive(record)) continue;
      handler(record);
      in_hand_.finish();
      if (in_hand_.is_sign_due()) has_group ? keep_alive() : in_hand_.report_progress();
    }
    in_hand_.end();
    engine_.commit_progress();
  }
}

void consumer_loop::keep_alive() {
  in_hand_.report_progress();
  engine_.commit_progress();
  engine_.keep_alive();
  errors_.check({});
}

void consumer_loop::run_batches(const std::function<void(const records& batch)>& handler) {
  const std::stop_callback wake(stop_, [this] { engine_.nudge(); });
  const auto longest = engine_.config().max_poll_interval / 4;
  std::size_t size = engine_.config().poll_records_max;
  errors_.begin();
  while (!must_stop()) {
    if (!next(size) || must_stop()) continue;
    const std::size_t count = in_hand_.all().size();
    const steady_time begun = std::chrono::steady_clock::now();
    for (const record_view& record : in_hand_.all()) (void)in_hand_.receive(record);
    handler(in_hand_.all());
    in_hand_.finish_all();
    in_hand_.end();
    engine_.commit_progress();
    // The handler is too slow for such batches: the group would revoke the same one again and again.
    const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begun;
    if (took > longest) {
      size = std::max<std::size_t>(1, static_cast<std::size_t>(static_cast<double>(count) * (longest / took)));
    } else {
      size = std::min(engine_.config().poll_records_max, std::max(size, 2 * count));
    }
  }
}

}  // namespace kafka::client
