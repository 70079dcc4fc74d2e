// SPDX-License-Identifier: Apache-2.0
// The part of a parallel loop that turns polled batches into records that wait for a handler, as far as there is room.
#include <algorithm>
#include <array>
#include <functional>
#include <new>
#include <utility>

#include "client/loops/parallel/parallel_loop.hpp"

namespace kafka::client {

namespace {

/// How many records are added to the key_schedule each time that the lock is taken.
constexpr std::size_t records_at_once = 256;

/// Records for which this returns the same value are handled in order. With `key`, these are records with equal keys,
/// and those of one partition that have no key. With `none`, only a record that is read again while its handler runs
/// has to wait.
std::uint64_t ordering_key_of(const record_view& record, processing_order order) {
  const std::hash<std::string_view> hash;
  if (order == processing_order::key && !record.key().is_null()) return hash(record.key().view());
  const std::uint64_t partition = hash(record.topic()) + static_cast<std::uint64_t>(record.partition());
  if (order != processing_order::none) return partition;
  return partition * 0x9e3779b97f4a7c15U + static_cast<std::uint64_t>(record.offset());
}

}  // namespace

parallel_loop::poll_result parallel_loop::poll() {
  // This comes before the poll, so that no polled records are dropped if on_error throws.
  errors_.check_background_errors();
  const std::optional<std::size_t> wanted = reserve_for_poll();
  if (!wanted) {
    engine_.keep_alive();
    return poll_result::full;
  }

  error failure;
  // A transaction replaces stored progress, so a processor skips none of the records that it lists.
  std::vector<record_chunk> chunks = engine_.poll_unprocessed(failure, *wanted, style_ != style::transactional);
  if (!chunks.empty()) {
    schedule(std::move(chunks));
    return poll_result::records;
  }
  if (failure == client_errc::topic_recreated) drop_recreated_topics();
  const bool is_postponed = postpone_error(failure);
  if (failure && !is_postponed) on_poll_error(failure);
  if (!is_postponed) errors_.check_poll(failure);
  if (failure) return poll_result::again;
  return poll_result::nothing;
}

// --- room for more records

std::optional<std::size_t> parallel_loop::reserve_for_poll() try {
  // The check and the request for a wakeup share one lock, so that no handler can free the memory in between.
  const std::lock_guard lock(mutex_);
  const std::size_t limit = bytes_max();
  const std::size_t kept = memory_.bytes();
  if (kept >= limit) {
    wake_when_room();
    return std::nullopt;
  }
  wake_below_records_ = 0;

  const std::size_t fitting = (limit - kept) / (2 * record_bytes_) + 1;
  const std::size_t allowed = limits_.poll_size_max(engine_.config().poll_records_max);
  const std::size_t wanted = std::min({fitting, allowed, limits_.poll_size(schedule_)});
  // Allocate before the poll: if an allocation failed afterwards, polled records that never reached the key_schedule
  // would count as processed.
  tasks_.reserve(schedule_.reserve(wanted));
  return wanted;
} catch (const std::bad_alloc&) {
  errors_.check_poll({client_errc::out_of_memory, "scheduling more records; the loop tries again"});
  const std::lock_guard lock(mutex_);
  wake_when_room();
  return std::nullopt;
}

void parallel_loop::wake_when_room() {
  // Ask to be woken only when a quarter of the records are finished, so that the handlers do not wake this thread for
  // each record. Records of suspended partitions are not counted, because they may take long.
  std::size_t counted = 0;
  for (const auto& [where, state] : partitions_) {
    if (!state.is_suspended) counted += schedule_.of(state.queue).records;
  }
  wake_below_records_ = std::max<std::size_t>(schedule_.all().records - counted / 4, 1);
}

bool parallel_loop::take_wakeup_request() {
  if (!wakeup_requested_) {
    if (schedule_.all().records >= wake_below_records_) return false;
    if (is_memory_full()) return false;
  }
  wakeup_requested_ = false;
  wake_below_records_ = 0;
  return true;
}

void parallel_loop::update_suspensions() {
  std::vector<topic_partition> to_suspend;
  std::vector<topic_partition> to_resume;
  {
    const std::lock_guard lock(mutex_);
    limits_.partitions = std::max<std::size_t>(engine_.assigned_count(), 1);
    limits_.bytes_max = bytes_max();
    for (auto& [where, state] : partitions_) {
      if (!has_unfinished_before(state, state.postponed_error_at)) state.postponed_error_at = 0;
      const bool is_over_share = limits_.exceeds_share(schedule_, state.queue, state.is_suspended);
      is_over_share_[state.queue] = is_over_share;

      // It is asked each time, because a processor also resumes its handlers there.
      const bool is_holding_too_much = holds_too_much(state.queue, limits_.partitions);
      const bool must_suspend = is_over_share || state.postponed_error_at > 0 || is_holding_too_much;
      if (must_suspend == state.is_suspended) continue;
      state.is_suspended = must_suspend;
      if (must_suspend) {
        to_suspend.push_back(where);
      } else {
        to_resume.push_back(where);
      }
    }
    engine_.set_saturated(schedule_.ready() >= handlers_max_);
  }
  if (!to_suspend.empty()) engine_.set_suspended(to_suspend, true);
  if (!to_resume.empty()) engine_.set_suspended(to_resume, false);
}

// --- unreadable batches

bool parallel_loop::has_unfinished_before(const partition_state& state, std::int64_t offset) const {
  if (schedule_.of(state.queue).records == 0) return false;
  return schedule_.position_of(state.queue).offset < offset;
}

bool parallel_loop::postpone_error(const error& failure) {
  const std::optional<std::int64_t> next_offset = failure.next_offset();
  if (!next_offset) return false;
  const std::optional<topic_partition>& where = failure.partition();
  if (!where) return false;
  const auto found = partitions_.find(*where);
  if (found == partitions_.end()) return false;
  {
    const std::lock_guard lock(mutex_);
    if (!has_unfinished_before(found->second, *next_offset)) return false;
  }
  found->second.postponed_error_at = *next_offset;  // update_suspensions() applies this before the next poll
  engine_.put_back(failure);
  return true;
}

// --- adding records to the schedule

void parallel_loop::schedule(std::vector<record_chunk> chunks) {
  std::vector<record_view> views;
  std::size_t bytes = 0;
  std::size_t count = 0;
  for (record_chunk& chunk : chunks) {
    auto batch = std::make_unique<kept_batch>(std::move(chunk), memory_);
    const record_chunk& content = batch->content;
    protocol::record_cursor cursor = content.cursor;
    partition_state* state = nullptr;
    count += content.count;
    // Count down a copy of `content.count`, because the handlers may free the batch as soon as they have its last
    // record.
    for (std::size_t left = content.count; left > 0; left -= views.size()) {
      views.resize(std::min(left, records_at_once));
      content.decode(cursor, views.size(), views.data());
      if (!state) {
        state = &prepare_partition({*content.topic, content.partition}, views.front());
        batch->stop = state->stop;
      }
      bytes += schedule_records(views, *batch, *state);
    }
    (void)batch.release();  // release(ticket) frees the batch with its last record
  }
  KAFKA_ASSERT(count > 0, "a poll returns no empty chunk");
  record_bytes_ = bytes / count + 64;
}

std::size_t parallel_loop::schedule_records(std::span<const record_view> records, kept_batch& batch,
                                            partition_state& state) {
  // The keys are hashed without the lock, for which the handlers would wait.
  std::array<std::uint64_t, records_at_once> keys;
  // A processor with one handler keeps the order of partitions, as the other loops with one handler do.
  const bool is_sequential = style_ == style::transactional && handlers_max_ == 1;
  const processing_order order = is_sequential ? processing_order::partition : engine_.config().processing_order;
  for (std::size_t index = 0; index < records.size(); ++index) keys[index] = ordering_key_of(records[index], order);
  state.polled_end = records.back().offset() + 1;

  std::size_t bytes = 0;
  const std::lock_guard lock(mutex_);
  for (std::size_t index = 0; index < records.size(); ++index) schedule_.prefetch_key(keys[index]);
  for (std::size_t index = 0; index < records.size(); ++index) {
    const record_view& record = records[index];
    const std::uint32_t size = payload_size(record);
    bytes += size;
    const ticket added = schedule_.add(state.queue, record.offset(), record.leader_epoch(), keys[index], size);
    if (added >= tasks_.size()) tasks_.resize(added + 1);
    tasks_[added] = {record, &batch};
  }
  wake_handlers();
  report_load();
  return bytes;
}

parallel_loop::partition_state& parallel_loop::prepare_partition(const topic_partition& where,
                                                                 const record_view& first) {
  partition_state& state = find_or_add_partition(where, first);
  if (first.offset() < state.polled_end) drop_truncated(state, first);
  state.is_reported_unfinished = true;
  return state;
}

parallel_loop::partition_state& parallel_loop::find_or_add_partition(const topic_partition& where,
                                                                     const record_view& first) {
  const std::uint64_t seek_version = engine_.seek_version_of(where);
  const auto found = partitions_.find(where);
  // There may have been a seek since the last apply_partition_changes().
  if (found != partitions_.end() && found->second.seek_version == seek_version) return found->second;

  std::stop_token stop = control_.token_of(where);
  batches spent;
  const std::lock_guard lock(mutex_);
  if (found != partitions_.end()) forget(found, spent);
  is_over_share_.resize(std::max(is_over_share_.size(), partitions_.size() + 1));
  partition_state& made = partitions_[where];
  made.topic_id = engine_.topic_of(where);
  // Commits list the records beyond their offset only for a topic that can be recognized by its id.
  const bool commits_ranges =
      style_ != style::transactional && !engine_.config().group_id.empty() && !made.topic_id.is_zero();
  made.queue = schedule_.open(first.offset(), first.leader_epoch(), commits_ranges);
  KAFKA_ASSERT(made.queue < is_over_share_.size(), "the schedule reuses the queues of forgotten partitions");
  made.stop = std::move(stop);
  made.seek_version = seek_version;
  made.reported_offset = first.offset();
  return made;
}

void parallel_loop::drop_truncated(const partition_state& state, const record_view& first) {
  batches spent;
  const std::lock_guard lock(mutex_);
  // Otherwise a thread would start records that it has already taken, and that the truncation has removed.
  reclaim_records(spent);
  std::vector<ticket> dropped;
  on_dropped(state.queue, first.offset());
  schedule_.rewind(state.queue, first.offset(), first.leader_epoch(), dropped);
  release(dropped, spent);
  wake_handlers();
}

}  // namespace kafka::client
