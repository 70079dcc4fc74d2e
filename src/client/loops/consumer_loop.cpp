// SPDX-License-Identifier: Apache-2.0
#include "client/loops/consumer_loop.hpp"

#include <algorithm>
#include <utility>

namespace kafka::client {

namespace {

constexpr std::chrono::seconds patience{1};

/// While this exists, only the loop stores positions.
class own_progress {
 public:
  own_progress(consumer_engine& engine, consumer_engine::give_up_handler giving_up) : engine_(engine) {
    engine_.keep_own_progress(std::move(giving_up));
  }
  own_progress(const own_progress&) = delete;
  own_progress& operator=(const own_progress&) = delete;
  ~own_progress() { engine_.keep_own_progress(nullptr); }

 private:
  consumer_engine& engine_;
};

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

loop_progress::loop_progress(consumer_engine& engine, const error_handler& on_error)
    : engine_(engine), on_error_(on_error), again_at_(after(engine.config().auto_commit_interval)) {}

void loop_progress::begin() const {
  if (error ended = engine_.end_of_membership()) throw ended;
}

void loop_progress::check(const error& failed_poll) {
  if (engine_.is_abandoned()) return;
  error not_stored;
  {
    const std::lock_guard lock(failed_->mutex);
    not_stored = std::exchange(failed_->why, {});
  }
  if (not_stored && on_error_) on_error_(not_stored);
  if (!failed_poll) return;
  const bool is_end = failed_poll == client_errc::closed || engine_.end_of_membership();
  const bool is_unheard = !on_error_ && engine_.is_refused() && needs_help(failed_poll);
  if ((is_end || is_unheard) && !failed_poll.retriable()) throw error(failed_poll);
  if (on_error_) return on_error_(failed_poll);
  if (const log_handler& log = engine_.config().log) log(log_level::error, failed_poll.what());
}

void loop_progress::store(group::offsets::positions done) {
  if (done.empty() || engine_.config().group_id.empty()) return;
  engine_.add_own_metadata(done);
  engine_.commit(std::move(done), never, [failed = failed_](const error& why) {
    const std::lock_guard lock(failed->mutex);
    if (why) failed->why = why;
  });
}

group::offsets::positions loop_progress::due_again() {
  const steady_time now = std::chrono::steady_clock::now();
  if (now < again_at_) return {};
  again_at_ = now + engine_.config().auto_commit_interval;
  return engine_.known_positions();
}

void loop_progress::go_back(const topic_partition& partition, position to) {
  engine_.go_back(partition, to, engine_.beyond(partition));
}

void loop_progress::follow(const topic_partition& partition, group::offsets::positions& done) const {
  done.erase(partition);
  group::offsets::positions now = engine_.positions();
  if (auto moved = now.extract(partition)) done.insert(std::move(moved));
}

consumer_loop::consumer_loop(consumer_engine& engine, std::stop_token stop,
                             const loop_progress::error_handler& on_error)
    : engine_(engine),
      stop_(std::move(stop)),
      progress_(engine, on_error),
      in_hand_(engine.config().max_poll_interval) {}

records consumer_loop::next(std::size_t records_max) {
  error failure;
  if (!engine_.config().auto_commit) progress_.store(progress_.due_again());
  progress_.check({});  // before the poll: if on_error throws, no record may be in hand
  records out(engine_.poll_unhandled(failure, records_max));
  choices_ = engine_.choices();
  if (!out.empty()) return out;
  progress_.check(failure);
  if (failure) return {};
  (void)engine_.wait(after(patience), [this] { return must_stop(); });
  return {};
}

void consumer_loop::run(const std::function<void(const record_view& record)>& handler) {
  const std::stop_callback wake(stop_, [this] { engine_.nudge(); });
  progress_.begin();
  while (!must_stop()) {
    const records polled = next(engine_.config().poll_records_max);
    if (!polled.empty()) handle(polled, handler);
  }
}

void consumer_loop::handle(const records& polled, const std::function<void(const record_view& record)>& handler) {
  const own_progress ours(engine_, [this](const auto& which, bool may_store) { give_up(which, may_store); });
  in_hand_.begin();
  std::size_t passed = 0;
  try {
    for (const record_view& record : polled) {
      if (must_stop()) break;
      heed_choices(polled, passed);
      if (in_hand_.is_gone(record)) {
        ++passed;
        continue;
      }
      handler(record);
      if (!in_hand_.is_gone(record)) note(done_, last_, record);  // the handler may have closed the consumer
      ++passed;
      keep_alive();
    }
  } catch (...) {
    go_back(polled, passed);
    store();
    throw;
  }
  go_back(polled, passed);
  store();
}

void consumer_loop::keep_alive() {
  if (engine_.config().group_id.empty()) return;
  if (!in_hand_.is_sign_due()) return;
  store();
  engine_.keep_alive();
  progress_.check({});
}

void consumer_loop::give_up(const std::vector<topic_partition>& which, bool may_store) {
  if (may_store) store();
  in_hand_.lose(which);
  for (const topic_partition& one : which) done_.erase(one);
  last_ = nullptr;
}

std::map<topic_partition, std::optional<position>> consumer_loop::rest_of(const records& polled,
                                                                          std::size_t passed) const {
  std::map<topic_partition, std::optional<position>> out;
  group::offsets::positions ends;  // of the passed records
  group::offsets::positions::value_type* last = nullptr;
  std::size_t index = 0;
  for (const record_view& record : polled) {
    const bool is_left = index++ >= passed;
    if (in_hand_.is_gone(record)) continue;
    auto& [where, next] = *out.try_emplace({std::string(record.topic()), record.partition()}).first;
    if (!is_left) note(ends, last, record);
    if (!is_left || next) continue;
    // A position has the epoch of the record before it. Where that is not known, the record's own serves as well.
    const auto end = ends.find(where);
    const bool follows = end != ends.end() && end->second.offset == record.offset();
    next = position::at(record.offset(), follows ? end->second.leader_epoch : record.leader_epoch());
  }
  return out;
}

void consumer_loop::heed_choices(const records& polled, std::size_t passed) {
  using partition_change = consumer_engine::partition_change;
  if (engine_.choices() == choices_) return;
  for (const auto& [where, next] : rest_of(polled, passed)) {
    const partition_change made = engine_.change_since_poll(where);
    if (made == partition_change::none) continue;
    if (made == partition_change::moved) progress_.follow(where, done_);
    if (made == partition_change::paused && next) progress_.go_back(where, *next);
    in_hand_.lose({where});
  }
  last_ = nullptr;
  choices_ = engine_.choices();
}

void consumer_loop::go_back(const records& polled, std::size_t passed) {
  heed_choices(polled, passed);
  if (passed == polled.size()) return;
  for (const auto& [where, next] : rest_of(polled, passed)) {
    if (next) progress_.go_back(where, *next);
  }
}

void consumer_loop::store() {
  progress_.store(std::exchange(done_, {}));
  last_ = nullptr;
}

void consumer_loop::run_batches(const std::function<void(const records& batch)>& handler) {
  const std::stop_callback wake(stop_, [this] { engine_.nudge(); });
  const auto longest = engine_.config().max_poll_interval / 4;
  std::size_t size = engine_.config().poll_records_max;
  progress_.begin();
  while (!must_stop()) {
    const records polled = next(size);
    if (polled.empty()) continue;
    in_hand_.begin();
    const steady_time begun = std::chrono::steady_clock::now();
    try {
      handler(polled);
    } catch (...) {
      go_back(polled, 0);
      store();
      throw;
    }
    done_ = ends_of(polled);
    go_back(polled, polled.size());
    store();
    // The handler is too slow for such batches: the group would revoke the same one again and again.
    const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begun;
    if (took > longest) {
      size = std::max<std::size_t>(1, static_cast<std::size_t>(static_cast<double>(polled.size()) * (longest / took)));
    } else {
      size = std::min(engine_.config().poll_records_max, std::max(size, 2 * polled.size()));
    }
  }
}

}  // namespace kafka::client
