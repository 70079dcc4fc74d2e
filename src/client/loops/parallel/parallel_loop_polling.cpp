// SPDX-License-Identifier: Apache-2.0
// The part of a parallel loop that turns polled batches into records that wait for a handler, and that limits their
// number and memory.
#include <algorithm>
#include <functional>
#include <new>
#include <utility>

#include "client/loops/parallel/parallel_loop.hpp"

namespace kafka::client {

namespace {

/// How many records are added to the key_schedule each time that the lock is taken.
constexpr std::size_t records_at_once = 256;
/// Smaller polls would cost too much for each record.
constexpr std::size_t poll_records_least = 64;

/// Records for which this returns the same value are handled in order. With `key`, these are records with equal keys,
/// and those of one partition that have no key. With `none`, only a record that is read again while its handler runs
/// has to wait.
std::uint64_t order_of(const record_view& record, processing_order order) {
  const std::hash<std::string_view> hash;
  if (order == processing_order::key && !record.key().is_null()) return hash(record.key().view());
  const std::uint64_t partition = hash(record.topic()) + static_cast<std::uint64_t>(record.partition());
  if (order != processing_order::none) return partition;
  return partition * 0x9e3779b97f4a7c15U + static_cast<std::uint64_t>(record.offset());
}

std::uint32_t size_of(const record_view& record) {
  return static_cast<std::uint32_t>(record.key().size() + record.value().size());
}

}  // namespace

std::size_t parallel_loop::bytes_max() const {
  const std::size_t limit = engine_.config().prefetch_bytes_max;
  return limit - std::min(limit / 2, engine_.bytes_waiting());
}

bool parallel_loop::needs_look() {
  if (!needs_look_ && (schedule_.all().records >= room_below_ || is_full())) return false;
  needs_look_ = false;
  room_below_ = 0;
  return true;
}

parallel_loop::polled parallel_loop::poll() {
  // This comes before the poll, so that no polled records are dropped if on_error throws.
  errors_.check({});
  std::unique_lock waiting(mutex_);
  const auto pause = [&] {
    // Ask to be woken only when a quarter of the records are finished, so that the handlers do not wake this thread for
    // each record. Records of suspended partitions are not counted, because they may take long.
    std::size_t moving = 0;
    for (const auto& [where, one] : readings_) moving += one.is_suspended ? 0 : schedule_.of(one.number).records;
    room_below_ = std::max<std::size_t>(schedule_.all().records - moving / 4, 1);
    waiting.unlock();
    engine_.keep_alive();
    return polled::full;
  };
  if (is_full()) return pause();
  room_below_ = 0;
  const bool is_scarce = 2 * schedule_.all().records >= records_max_;
  // A small schedule stays in the processor's cache.
  const std::size_t part =
      schedule_.ready() >= ready_max_ ? ready_max_ / partitions_ : records_max_ / (is_scarce ? 4 * partitions_ : 2);
  // Each poll looks at all partitions, so it takes at least as many records.
  const std::size_t share = std::max({part, poll_records_least, partitions_});
  waiting.unlock();
  error failure;
  const std::size_t limit = bytes_max();
  const std::size_t room = (limit - std::min(limit, memory_.bytes())) / (2 * record_bytes_) + 1;
  const std::size_t wanted = std::min({room, engine_.config().poll_records_max, share});
  try {
    // Allocate before the poll: if an allocation failed afterwards, polled records that never reached the key_schedule
    // would count as processed.
    const std::lock_guard lock(mutex_);
    tasks_.reserve(schedule_.reserve(wanted));
  } catch (const std::bad_alloc&) {
    errors_.check({client_errc::out_of_memory, "scheduling more records; the loop tries again"});
    waiting.lock();
    return pause();
  }
  std::vector<record_chunk> chunks = engine_.poll_unhandled(failure, wanted);
  if (!chunks.empty()) return dispatch(std::move(chunks)), polled::records;
  if (failure == client_errc::topic_recreated) drop_replaced();
  if (!hold_back(failure)) errors_.check(failure);
  return failure ? polled::again : polled::nothing;
}

bool parallel_loop::has_unfinished_before(const reading& one, std::int64_t offset) const {
  return schedule_.of(one.number).records > 0 && schedule_.position_of(one.number).offset < offset;
}

bool parallel_loop::hold_back(const error& failure) {
  const std::optional<std::int64_t> next = failure.next_offset();
  const std::optional<topic_partition>& where = failure.partition();
  const auto found = next && where ? readings_.find(*where) : readings_.end();
  if (!next || found == readings_.end()) return false;
  {
    const std::lock_guard lock(mutex_);
    if (!has_unfinished_before(found->second, *next)) return false;
  }
  found->second.suspended_before = *next;  // share_room() suspends the partition before the next poll
  engine_.put_back(failure);
  return true;
}

parallel_loop::reading& parallel_loop::reading_of(const topic_partition& where, const record_view& first) {
  const std::uint64_t seek_version = engine_.seek_version_of(where);
  auto found = readings_.find(where);
  // There may have been a seek since the last heed_choices().
  if (found != readings_.end() && found->second.seek_version == seek_version) return found->second;
  std::stop_token stop = control_.token_of(where);
  batches spent;
  const std::lock_guard lock(mutex_);
  if (found != readings_.end()) forget(found, spent);
  over_share_.resize(std::max(over_share_.size(), readings_.size() + 1));
  reading& made = readings_[where];
  made.topic = engine_.topic_of(where);
  const bool is_stored = !engine_.config().group_id.empty() && !made.topic.is_zero();
  made.number = schedule_.open(first.offset(), first.leader_epoch(), is_stored);
  made.stop = std::move(stop);
  made.seek_version = seek_version;
  made.stored = first.offset();
  return made;
}

void parallel_loop::rewind(const reading& one, const record_view& first) {
  batches spent;
  const std::lock_guard lock(mutex_);
  // First take back the records that workers have taken but not started. Otherwise a worker would start records that
  // the truncation of the log has removed.
  gather(spent);
  std::vector<key_schedule::ticket> dropped;
  schedule_.rewind(one.number, first.offset(), first.leader_epoch(), dropped);
  release(dropped, spent);
  wake_handlers();
}

void parallel_loop::dispatch(std::vector<record_chunk> chunks) {
  struct fresh {
    const record_view& record;
    std::uint64_t key;
    std::uint32_t bytes;
  };
  std::vector<record_view> views;
  std::vector<fresh> some;
  std::size_t bytes = 0;
  std::size_t count = 0;
  for (record_chunk& chunk : chunks) {
    auto batch = std::make_unique<kept_batch>(std::move(chunk), memory_);
    const record_chunk& content = batch->content;
    protocol::record_cursor walk = content.cursor;
    reading* to = nullptr;
    // Count down a copy of `content.count`, because the handlers may free the batch as soon as they have its last
    // record.
    for (std::size_t left = content.count; left > 0; left -= views.size()) {
      views.resize(std::min<std::size_t>(left, records_at_once));
      content.decode(walk, views.size(), views.data());
      if (!to) {
        to = &reading_of({*content.topic, content.partition}, views.front());
        if (views.front().offset() < to->polled_end) rewind(*to, views.front());
        to->is_open = true;
        batch->stop = to->stop;
      }
      some.clear();
      for (const record_view& one : views) {
        some.push_back({one, order_of(one, engine_.config().processing_order), size_of(one)});
        bytes += some.back().bytes;
      }
      count += some.size();
      to->polled_end = some.back().record.offset() + 1;
      const std::lock_guard lock(mutex_);
      for (const fresh& one : some) schedule_.expect(one.key);
      for (const fresh& one : some) {
        const key_schedule::ticket ticket =
            schedule_.add(to->number, one.record.offset(), one.record.leader_epoch(), one.key, one.bytes);
        if (ticket >= tasks_.size()) tasks_.resize(ticket + 1);
        tasks_[ticket] = {one.record, batch.get()};
      }
      wake_handlers();
      report_load();
    }
    (void)batch.release();  // parallel_loop::release() frees the batch with its last record
  }
  record_bytes_ = bytes / count + 64;
}

bool parallel_loop::exceeds_share(key_schedule::line of, std::size_t weight) const noexcept {
  const auto exceeds = [&](std::uint64_t all, std::uint64_t own, std::size_t limit) {
    return weight * all >= limit && weight * own * partitions_ >= limit;
  };
  const key_schedule::load& own = schedule_.of(of);
  const std::size_t waiting = own.records - schedule_.in_hand(of);
  return waiting > 0 && (exceeds(schedule_.ready(), schedule_.ready(of), ready_max_) ||
                         exceeds(schedule_.all().records, 2 * waiting, records_max_ / 2) ||
                         exceeds(schedule_.all().bytes, own.bytes, bytes_max_ / 2));
}

void parallel_loop::share_room() {
  squeeze();
  std::vector<topic_partition> suspended;
  std::vector<topic_partition> resumed;
  {
    const std::lock_guard lock(mutex_);
    partitions_ = std::max<std::size_t>(engine_.assigned_count(), 1);
    bytes_max_ = bytes_max();
    for (auto& [where, one] : readings_) {
      if (!has_unfinished_before(one, one.suspended_before)) one.suspended_before = 0;
      over_share_[one.number] = exceeds_share(one.number, one.is_suspended ? 2 : 1);
      const bool is_over = one.suspended_before > 0 || over_share_[one.number];
      if (std::exchange(one.is_suspended, is_over) != is_over) (is_over ? suspended : resumed).push_back(where);
    }
    engine_.set_saturated(schedule_.ready() >= handlers_max_);
  }
  if (!suspended.empty()) engine_.set_suspended(suspended, true);
  if (!resumed.empty()) engine_.set_suspended(resumed, false);
}

void parallel_loop::squeeze() {
  const std::size_t limit = bytes_max();
  const std::size_t kept = memory_.bytes();
  if (kept < limit / 2 || (kept < limit && kept < squeezed_at_ + limit / 16) || after({}) < may_squeeze_at_) return;
  // The batches in one buffer, and their records that no handler has started.
  struct buffer {
    std::map<kept_batch*, std::vector<key_schedule::ticket>> batches;
    std::size_t bytes = 0;
  };
  std::map<const kept_memory::lease*, buffer> buffers;
  batches spent;
  {
    const std::lock_guard lock(mutex_);
    // The search takes about 0.1 µs per record, so this gives it a fortieth of the time at most.
    may_squeeze_at_ = after({}) + std::chrono::microseconds(4 * schedule_.all().records);
    gather(spent);
    std::vector<key_schedule::ticket> waiting;
    for (const auto& [where, one] : readings_) schedule_.append_waiting(one.number, waiting);
    for (const key_schedule::ticket one : waiting) {
      buffer& of = buffers[tasks_[one].of->counted.get()];
      of.batches[tasks_[one].of].push_back(one);
      of.bytes += size_of(tasks_[one].record);
    }
    for (const auto& [lease, one] : buffers) {
      const bool is_running = std::any_of(one.batches.begin(), one.batches.end(),
                                          [](const auto& each) { return each.second.size() < each.first->left; });
      // Copying the waiting records out of the buffer, to free it, is useless if a running handler keeps the buffer
      // alive anyway, or if the waiting records fill more than half of the buffer.
      if (is_running || 2 * one.bytes > lease->bytes()) continue;
      for (const auto& [batch, tickets] : one.batches) move_out(batch, tickets, spent);
    }
    wake_handlers();
  }
  spent.clear();
  squeezed_at_ = memory_.bytes();
}

void parallel_loop::move_out(kept_batch* from, const std::vector<key_schedule::ticket>& tickets, batches& spent) {
  std::vector<record_view> which;
  std::unique_ptr<kept_batch> copy;
  try {
    which.reserve(tickets.size());
    for (const key_schedule::ticket one : tickets) which.push_back(tasks_[one].record);
    copy = copy_of(*from, which, copies_, memory_);
  } catch (const std::bad_alloc&) {
    return;  // the records stay where they are
  }
  if (!copy) return;
  protocol::record_cursor walk = copy->content.cursor;
  copy->content.decode(walk, which.size(), which.data());
  for (std::size_t index = 0; index < tickets.size(); ++index) tasks_[tickets[index]] = {which[index], copy.get()};
  (void)copy.release();
  spent.emplace_back(from);
}

}  // namespace kafka::client
