// SPDX-License-Identifier: Apache-2.0
#include "client/loops/sequential/current_poll.hpp"

#include <algorithm>
#include <new>
#include <utility>

#include "protocol/records/iteration_mark.hpp"

namespace kafka::client {

poll_in_hand::poll_in_hand(consumer_engine& engine, loop_control& control, style how,
                           std::function<bool()> is_on_strand)
    : engine_(engine),
      control_(control),
      style_(how),
      is_on_strand_(std::move(is_on_strand)),
      interval_(std::min(std::chrono::milliseconds(100), engine.config().max_poll_interval / 10)),
      scope_(std::in_place, engine, *this, how, control.signals()) {}

error poll_in_hand::begin(std::vector<record_chunk> polled) try {
  const std::lock_guard lock(mutex_);
  const record_chunk* last = nullptr;
  for (const record_chunk& chunk : polled) {
    if (!last || last->partition != chunk.partition || last->topic != chunk.topic) {
      auto& [where, one] = *parts_.try_emplace({*chunk.topic, chunk.partition}).first;
      one.seek_version = engine_.seek_version_of(where);
      one.has_failure = failures_.contains(where);
      one.stop = control_.token_of(where);
      runs_.push_back({&one, 0});
    }
    runs_.back().count += chunk.count;
    runs_.back().of->count += chunk.count;
    last = &chunk;
  }
  chunks_ = polled;
  records_ = records(std::move(polled));
  due_at_ = std::chrono::steady_clock::now() + interval_;
  stalls_from_.store(due_at_, std::memory_order_relaxed);
  return {};
} catch (const std::bad_alloc&) {
  end();
  return {client_errc::out_of_memory, "passing records to the handler; the loop reads them again"};
}

void poll_in_hand::begin_run(const record_view& first) noexcept {
  const run& next = runs_[next_run_++];
  current_ = next.of;
  left_in_run_ = next.count;
  if (current_->received.count == 0) current_->processed.end = {first.offset(), first.leader_epoch()};
}

void poll_in_hand::leave() {
  current_->received = current_->processed;
  heed_choices();
  current_->is_gone = true;
}

void poll_in_hand::restart() {
  for (auto& [where, one] : parts_) one.received = one.processed;
  next_run_ = left_in_run_ = 0;
  report();
}

std::shared_ptr<iteration_mark> poll_in_hand::watch_iteration() {
  return iteration_mark::attach_to(records_);
}

void poll_in_hand::finish_first(std::size_t count) {
  if (count == records_.size()) {
    for (auto& [where, one] : parts_) one.processed = one.received;
    return;
  }
  records::iterator record = records_.begin();
  for (const auto& [of, length] : runs_) {
    for (std::size_t left = length; left > 0 && count > 0; --left, --count, ++record) {
      if (of->processed.count < of->received.count)
        of->processed = {{record->offset() + 1, record->leader_epoch()}, of->processed.count + 1};
    }
  }
}

std::vector<stall> poll_in_hand::slow_handlers(steady_time now) {
  std::vector<stall> out;
  const steady_time from = stalls_from_.load(std::memory_order_relaxed);
  if (from == never || now - from < slow_handler) return out;
  const error why(client_errc::timed_out, "the loop has not finished a record");
  for (const topic_partition& where : engine_.unprocessed_partitions())
    out.push_back({where, std::chrono::floor<std::chrono::milliseconds>(now - from), why.with_partition(where)});
  return out;
}

void poll_in_hand::end() {
  stalls_from_.store(never, std::memory_order_relaxed);
  if (engine_.choices() != choices_) heed_choices();
  report();
  for (const auto& [where, one] : parts_) {
    if (!one.is_kept && (one.is_gone || one.processed.count < one.count)) rewind(where);
    const auto found = one.processed.count > 0 ? failures_.find(where) : failures_.end();
    if (found != failures_.end() && one.processed.end.offset > std::get<0>(found->second.which)) failures_.erase(found);
  }
  const std::lock_guard lock(mutex_);
  records_ = {};
  chunks_ = {};
  parts_.clear();
  runs_.clear();
  next_run_ = left_in_run_ = 0;
}

void poll_in_hand::report_progress() {
  if (is_on_strand_ ? !is_on_strand_() : std::this_thread::get_id() != thread_) {
    const std::lock_guard lock(mutex_);
    for (auto& [where, one] : parts_) {
      const record_view* const last = one.unreported.exchange(nullptr);
      if (!last) continue;
      const progress_mark end{last->offset() + 1, last->leader_epoch()};
      engine_.advance(where, one.seek_version, {.received = end, .processed = end, .needs_commit = true});
    }
    return;
  }
  report();
  if (engine_.choices() == choices_) return;
  // Check for seeks now, and skip the remaining records of those partitions. The handler may be about to unassign a
  // partition in which it has called seek, and the seek could not be detected afterwards.
  for (auto& [where, one] : parts_) {
    if (engine_.change_since_poll(where) == consumer_engine::partition_change::moved) one.is_gone = true;
  }
}

void poll_in_hand::report() {
  const std::lock_guard lock(mutex_);
  for (auto& [where, one] : parts_) {
    one.unreported.store(nullptr, std::memory_order_relaxed);
    const bool has_received = std::exchange(one.reported_received, one.received.count) != one.received.count;
    const bool has_processed = one.reported_processed != one.processed.count;
    if (one.is_gone || (!has_received && !has_processed)) continue;
    progress_report now{.needs_commit = has_processed};
    if (one.received.count < one.count) now.received = one.received.end;
    if (one.processed.count < one.count) now.processed = one.processed.end;
    if (engine_.advance(where, one.seek_version, std::move(now))) one.reported_processed = one.processed.count;
  }
}

bool poll_in_hand::may_give_up(const std::vector<topic_partition>& partitions, bool may_store) {
  going_since_ = std::min(going_since_, after({}));
  if (!may_store || !control_.awaits_letters(going_since_, &partitions)) return true;
  // Their tokens are triggered, so each record that is polled meanwhile would be left and fetched again at once.
  going_.insert(partitions.begin(), partitions.end());
  engine_.set_suspended(partitions, true);
  return false;
}

void poll_in_hand::give_up(const std::vector<topic_partition>& partitions, bool /*may_store*/) {
  going_since_ = never;
  report();
  note_letters();
  for (const topic_partition& where : partitions) {
    failures_.erase(where);
    if (const auto found = parts_.find(where); found != parts_.end()) found->second.is_gone = true;
  }
  // Those that the application has assigned itself in the meantime stay.
  for (const topic_partition& where : std::exchange(going_, {})) {
    const auto failed = failures_.find(where);
    if (failed == failures_.end() || !failed->second.suspends) engine_.set_suspended({where}, false);
    look_at_ = {};
  }
}

void poll_in_hand::heed_choices() {
  using partition_change = consumer_engine::partition_change;
  choices_ = engine_.choices();
  report();
  for (auto& [where, one] : parts_) {
    if (one.is_gone) continue;
    const partition_change made = engine_.change_since_poll(where);
    one.is_gone = made != partition_change::none;
    if (made == partition_change::deselected && one.reported_processed < one.processed.count)
      engine_.commit_unassigned(where, one.processed.end);
  }
}

}  // namespace kafka::client
