// SPDX-License-Identifier: Apache-2.0
// How a parallel loop stops processing a partition: after a revocation, a seek, a pause or a recreation of the topic.
#include <algorithm>
#include <utility>

#include "client/loops/parallel/parallel_loop.hpp"

namespace kafka::client {

// --- revocations

revocation_step parallel_loop::prepare_revocation(const std::vector<topic_partition>& partitions, bool may_commit) {
  // A loss may overtake a revocation. It then replaces that, but the wait does not begin again.
  const steady_time since = revocation_ ? revocation_->since : after({});
  revocation_ = pending_revocation{partitions, since, may_commit};
  engine_.set_suspended(partitions, true);

  batches spent;
  const std::lock_guard lock(mutex_);
  reclaim_records(spent);
  bool has_running_handlers = is_handling(partitions);
  for (const topic_partition& where : partitions) {
    const auto found = partitions_.find(where);
    if (found == partitions_.end()) continue;
    schedule_.freeze(found->second.queue);
    if (schedule_.taken(found->second.queue) > 0) has_running_handlers = true;
  }
  if (may_commit && has_uncommitted(partitions)) has_running_handlers = true;
  wake_handlers();
  return control_.check_revocation(partitions, since, may_commit, has_running_handlers);
}

bool parallel_loop::is_revoked(const record_view& record) const {
  if (!revocation_) return false;
  return std::ranges::any_of(revocation_->partitions,
                             [&](const topic_partition& where) { return is_record_of(&record, where); });
}

void parallel_loop::give_up(const std::vector<topic_partition>& partitions, bool /*may_commit*/) {
  resume_failed_records();
  for (const topic_partition& where : partitions) {
    batches spent;
    const std::lock_guard lock(mutex_);
    paused_failures_.erase(where);
    const auto found = partitions_.find(where);
    if (found == partitions_.end()) continue;
    collect_finished(spent);
    report_partition(where, found->second);
    forget(found, spent);
    wake_handlers();
  }
  if (!revocation_) return;

  // The application may have assigned some of them manually in the meantime. Those are read again.
  for (const topic_partition& where : revocation_->partitions) {
    if (const auto found = partitions_.find(where); found != partitions_.end()) rewind_and_forget(found);
  }
  engine_.set_suspended(revocation_->partitions, false);
  revocation_.reset();
}

// --- seeks, pauses and changes of a manual assignment

error parallel_loop::seek_in_handler(const record_view* own, const topic_partition& partition, position to) {
  const std::lock_guard lock(seek_mutex_);
  const auto remember_first_unfinished = [&] {
    // While the position of an earlier seek is being looked up, this finds nothing, and that seek's entry remains.
    for (const auto& [where, first] : engine_.offsets_of({partition}, progress_stage::processed))
      unfinished_at_seek_.insert_or_assign(where, position::at(first.offset, first.leader_epoch));
  };
  if (to.what() != position::kind::absolute) {
    remember_first_unfinished();
    return engine_.seek(partition, to);
  }

  const bool retries_own_record = is_record_of(own, partition) && to.value() <= own->offset();
  if (!retries_own_record) {
    unfinished_at_seek_.erase(partition);
    return engine_.seek(partition, to);
  }

  remember_first_unfinished();
  const auto unfinished = unfinished_at_seek_.extract(partition);
  if (unfinished && unfinished.mapped().value() < to.value()) to = unfinished.mapped();
  return engine_.seek(partition, to);
}

void parallel_loop::apply_partition_changes(rebalances group_changes) {
  const std::uint64_t change_count = engine_.change_count();
  if (change_count == applied_change_count_ && !has_pending_pause_) return;
  if (group_changes == rebalances::apply) engine_.keep_alive();  // the change may be a loss of partitions

  has_pending_pause_ = false;
  for (auto next = partitions_.begin(); next != partitions_.end();) apply_change(next++);
  engine_.commit_progress();

  const std::lock_guard lock(mutex_);
  applied_change_count_ = change_count;
  resume_handlers();
}

void parallel_loop::apply_change(partition_map::iterator which) {
  using partition_change = consumer_engine::partition_change;
  auto& [where, state] = *which;
  // A poll after the seek makes the engine forget it, so the versions are compared too.
  const bool is_outdated = engine_.seek_version_of(where) != state.seek_version;
  const partition_change change = is_outdated ? partition_change::moved : engine_.change_since_poll(where);

  batches spent;
  std::unique_lock lock(mutex_);
  switch (change) {
    case partition_change::none:
      if (state.pause == pause_state::not_paused) return;
      state.pause = pause_state::not_paused;
      schedule_.unfreeze(state.queue);
      return;
    case partition_change::lost:
      // give_up() follows.
      reclaim_records(spent);
      schedule_.freeze(state.queue);
      return;
    case partition_change::moved:
    case partition_change::deselected:
      forget(which, spent);
      return;
    case partition_change::paused:
      break;
  }

  if (state.pause == pause_state::not_paused) begin_pause(state, spent);
  const bool is_done = continue_pause(where, state);
  lock.unlock();
  if (is_done) {
    finish_pause(which);
  } else {
    has_pending_pause_ = true;
  }
}

void parallel_loop::begin_pause(partition_state& state, batches& spent) {
  reclaim_records(spent);
  schedule_.freeze(state.queue);
  state.pause = pause_state::awaiting_handlers;
}

bool parallel_loop::continue_pause(const topic_partition& where, partition_state& state) {
  // Until the handlers have ended, it is not known at which offset the partition must resume.
  if (schedule_.taken(state.queue) > 0) return false;
  if (state.pause == pause_state::awaiting_handlers) {
    state.pause = pause_state::awaiting_letters;
    state.awaits_letters_since = after({});
  }
  if (control_.pause_awaits_letters(where, state.awaits_letters_since)) return false;
  return !has_acknowledged_letter(state);
}

void parallel_loop::finish_pause(partition_map::iterator which) {
  const topic_partition where = which->first;
  const partition_state& state = which->second;

  std::unique_lock lock(mutex_);
  paused_failures failures;
  if (auto earlier = paused_failures_.extract(where)) failures = std::move(earlier.mapped());
  failures.remove_outdated(state.seek_version, schedule_.position_of(state.queue).offset);
  for (const auto& [one, waiting] : failed_) {
    if (schedule_.queue_of(one) == state.queue) failures.add(tasks_[one].record, waiting);
  }
  lock.unlock();

  rewind_and_forget(which);
  if (failures.empty()) return;
  failures.set_seek_version(engine_.standing_of(where).seek_version);
  lock.lock();
  paused_failures_[where] = std::move(failures);
}

// --- forgetting partitions

void parallel_loop::drop_recreated_topics() {
  batches spent;
  const std::lock_guard lock(mutex_);
  for (auto next = partitions_.begin(); next != partitions_.end();) {
    const auto current = next++;
    if (current->second.topic_id != engine_.topic_of(current->first)) forget(current, spent);
  }
  wake_handlers();
}

void parallel_loop::rewind_and_forget(partition_map::iterator which) {
  batches spent;
  const std::lock_guard lock(mutex_);
  report_partition(which->first, which->second);
  engine_.rewind(which->first);
  forget(which, spent);
}

void parallel_loop::forget(partition_map::iterator which, batches& spent) {
  // Otherwise a thread would start the records of this partition that it has already taken.
  reclaim_records(spent);
  std::vector<ticket> dropped;
  on_dropped(which->second.queue, 0);
  schedule_.close(which->second.queue, dropped);
  release(dropped, spent);
  if (which->second.is_suspended) engine_.set_suspended({which->first}, false);
  partitions_.erase(which);
}

void parallel_loop::release(const std::vector<ticket>& dropped, batches& spent) {
  for (const ticket one : dropped) release(one, spent);
}

}  // namespace kafka::client
