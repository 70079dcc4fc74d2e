// SPDX-License-Identifier: Apache-2.0
#include "client/engine/fetched_queue.hpp"

#include <algorithm>
#include <new>

#include "base/assertion.hpp"

namespace kafka::client {

namespace {

/// Compressed batches are grouped into one decompression task until they have this many bytes. Smaller tasks are not
/// worth their overhead.
constexpr std::size_t task_bytes = 32U << 10U;
constexpr std::chrono::milliseconds memory_pause_min{50};
constexpr std::chrono::milliseconds memory_pause_max{1000};

/// Moves all records after the first `count` to `rest`.
void cut(record_chunk& whole, std::size_t count, record_chunk& rest) {
  rest = whole;
  rest.skip(count);
  rest.fetched_bytes = 0;
  whole.count = count;
}

std::size_t compressed_bytes_of(const fetched& set) noexcept {
  std::size_t out = 0;
  for (const protocol::record_batch& one : set.batches) out += one.header().codec_id() != 0 ? one.bytes().size() : 0;
  return out;
}

}  // namespace

fetched_set::fetched_set(fetched from, std::shared_ptr<const std::string> topic, bool is_ahead, steady_time due)
    : what_(std::move(from)),
      origin_{what_.partition, std::move(topic), what_.from_offset},
      is_ahead_(is_ahead),
      due_(due) {}

std::uint64_t fetched_set::records_waiting() const {
  std::uint64_t out = rest_ ? rest_->count : 0;
  for (std::size_t at = next_; at < what_.batches.size(); ++at) {
    out += static_cast<std::uint64_t>(what_.batches[at].header().record_count);
  }
  return out;
}

std::pair<std::int64_t, std::int32_t> fetched_set::reached() const {
  if (rest_) {
    protocol::record_cursor peek = rest_->cursor;
    protocol::record_ref first;
    return {peek.next(first) ? first.offset : -1, rest_->leader_epoch};
  }
  if (next_ >= what_.batches.size()) return {what_.next_offset, what_.next_epoch};
  // A position usually has the leader epoch of the previous batch, but that of the next batch detects a truncation just
  // as well: the next batch's epoch can end before the position only if records before the position were truncated.
  const protocol::record_batch& next = what_.batches[next_];
  return {std::max(what_.from_offset, next.base_offset()), next.header().partition_leader_epoch};
}

bool fetched_set::is_there(bool helping) const {
  if (!is_ahead_ || is_over() || rest_) return true;
  if (ahead_.empty() || next_ < ahead_.front()->first()) return !is_packed(next_);
  const unpacking::state now = ahead_.front()->now();
  return now == unpacking::state::done || (now == unpacking::state::waiting && helping);
}

bool fetched_set::reach(bool helping) const {
  if (!is_there(helping)) return false;
  if (rest_ || ahead_.empty() || next_ < ahead_.front()->first()) return true;
  unpacking& work = *ahead_.front();
  if (work.now() == unpacking::state::done) return true;
  if (!work.claim()) return false;  // a worker has just claimed these batches
  work.run();
  return true;
}

error fetched_set::open_next(buffer_pool& pool, record_chunk& out) {
  if (ahead_.empty() || next_ < ahead_.front()->first()) {
    const protocol::record_batch& batch = what_.batches[next_];
    if (error failure = open_batch(batch, origin_, pool, out)) return cannot_open(batch, what_.partition, failure);
    ++next_;
    return {};
  }
  if (error failure = ahead_.front()->take(next_, out)) return failure;
  if (++next_ == ahead_.front()->end()) ahead_.erase(ahead_.begin());
  return {};
}

error fetched_set::open(buffer_pool& pool, bool helping, std::size_t& room, std::vector<record_chunk>& out,
                        bool whole) try {
  while (room > 0 && !is_over() && reach(helping && out.empty())) {
    // Allocate first: if push_back threw after open_next() has advanced past a batch, the batch's records would be
    // lost.
    if (out.size() == out.capacity()) out.reserve(std::max<std::size_t>(2 * out.size(), 1));
    record_chunk chunk;
    if (rest_) {
      chunk = std::move(*rest_);
      rest_.reset();
    } else if (error failure = open_next(pool, chunk)) {
      return failure;
    }
    if (whole) room = std::max(room, chunk.count);
    if (chunk.count > room) {
      rest_.emplace();
      cut(chunk, room, *rest_);
    }
    room -= chunk.count;
    if (chunk.count > 0) out.push_back(std::move(chunk));
    next_pause_ = {};
  }
  return {};
} catch (const std::bad_alloc&) {
  return error(client_errc::out_of_memory, "reading " + to_string(what_.partition) + " at offset " +
                                               std::to_string(reached().first) + "; a later poll tries again")
      .with_partition(what_.partition);
}

bool fetched_set::begin(const std::shared_ptr<unpacker>& by, bool is_first,
                        std::vector<std::shared_ptr<unpacking>>& out) {
  const auto& batches = what_.batches;
  begun_ = std::max(begun_, next_);
  while (begun_ < batches.size()) {
    if (!is_packed(begun_)) {
      ++begun_;
      continue;
    }
    std::size_t bytes = 0;
    std::size_t end = begun_;
    while (end < batches.size() && bytes < task_bytes && is_packed(end)) bytes += batches[end++].bytes().size();
    // The batch that the next poll begins with is decompressed even if the unpacker's limit for decompressed bytes is
    // reached.
    const bool is_next = is_first && begun_ == next_;
    if (!is_next && !by->has_room(bytes)) return false;
    const auto at = [&](std::size_t index) { return batches.begin() + static_cast<std::ptrdiff_t>(index); };
    ahead_.push_back(std::make_shared<unpacking>(by, origin_, begun_,
                                                 std::vector<protocol::record_batch>(at(begun_), at(end)), is_next));
    out.push_back(ahead_.back());
    begun_ = end;
  }
  return true;
}

std::uint64_t fetched_queue::records_waiting() const {
  std::uint64_t out = 0;
  for (const fetched_set& one : sets_) out += one.records_waiting();
  return out;
}

bool fetched_queue::has_before(const fetched& result) const {
  return opening_ == result.version || std::any_of(sets_.begin(), sets_.end(), [&](const fetched_set& one) {
           return one.what().partition == result.partition;
         });
}

bool fetched_queue::is_repeated(const fetched& result) const {
  if (!result.failure) return false;
  for (auto one = sets_.rbegin(); one != sets_.rend(); ++one) {
    const fetched& before = one->what();
    if (before.partition != result.partition || before.version != result.version) continue;
    if (!before.batches.empty()) return false;
    if (before.failure && before.failure.code() == result.failure.code()) return true;
  }
  return false;
}

void fetched_queue::add(fetched&& result, const assigned_partition& of, steady_time due) {
  KAFKA_ASSERT(result.version == of.version, "results for an older position are dropped");
  const bool is_ahead = unpacker_ && unpacker_->workers().takes_fetched(compressed_bytes_of(result));
  sets_.emplace_back(std::move(result), of.topic, is_ahead, due);
  if (collects()) collected_.add(sets_.back());
  if (!is_ahead) return;
  unbegun_ = true;
  has_had_work_.store(true, std::memory_order_relaxed);
}

void fetched_queue::add_failure(const topic_partition& where, std::uint64_t version, error why, bool is_first) {
  fetched missing;
  missing.partition = where;
  missing.version = version;
  missing.next_offset = -1;
  missing.failure = why.partition() ? std::move(why) : why.with_partition(where);
  collected_.add(*sets_.emplace(is_first ? sets_.begin() : sets_.end(), std::move(missing), nullptr, false, never));
}

void fetched_queue::defer(fetched_set&& rest, steady_time now) {
  if (rest.next_pause_.count() > 0) {
    rest.deferred_until_ = now + rest.next_pause_;
    has_deferred_.store(true, std::memory_order_relaxed);
  }
  rest.next_pause_ = std::clamp(2 * rest.next_pause_, memory_pause_min, memory_pause_max);
  put_back(std::move(rest));
}

steady_time fetched_queue::resume_deferred(steady_time now) {
  steady_time next = never;
  for (fetched_set& one : sets_) {
    if (one.deferred_until_.value_or(never) <= now) one.deferred_until_.reset();
    next = std::min(next, one.deferred_until_.value_or(never));
  }
  has_deferred_.store(next != never, std::memory_order_relaxed);
  return next;
}

void fetched_queue::collection::add(const fetched_set& one) {
  const std::uint64_t count = one.records_waiting();
  records += count;
  if (one.what().failure) {
    due = steady_time::min();
  } else if (count > 0) {
    due = std::min(due, one.due_);
  }
}

std::optional<steady_time> fetched_queue::held_until(steady_time now) {
  // If no records are queued, nothing is held back: polls then only skip transaction markers or drop outdated fetch
  // results.
  const auto holds = [&](const collection& some) { return some.records < records_min_ && now < some.due; };
  const auto result = [](const collection& some) { return some.records > 0 ? std::optional(some.due) : std::nullopt; };
  if (holds(collected_)) return result(collected_);
  collection all;
  collection wanted;
  for (const fetched_set& one : sets_) {
    all.add(one);
    const assigned_partition* const state = partitions_.current(one.what());
    if (state && partitions_.is_wanted(*state)) wanted.add(one);
    if (!holds(wanted)) return std::nullopt;
  }
  collected_ = all;
  return result(wanted);
}

std::deque<fetched_set>::iterator fetched_queue::next_ready(bool helping) {
  // The partitions whose first queued fetched_set is not ready. Their later sets must not be returned before the first.
  std::vector<const assigned_partition*> held_up;
  for (auto one = sets_.begin(); one != sets_.end(); ++one) {
    const assigned_partition* const state = partitions_.current(one->what());
    if (!state) return one;  // to be dropped
    if (!partitions_.is_wanted(*state) || std::ranges::find(held_up, state) != held_up.end()) continue;
    if (!one->deferred_until_ && one->is_there(helping)) return one;
    // The library's own workers decompress batches in queue order, so this fetched_set will be ready soon. Waiting for
    // it keeps the order of records the same as without workers. If the application's executor decompresses, other
    // partitions may go first.
    if (!one->deferred_until_ && !unpacker_->workers().takes_all()) break;
    held_up.push_back(state);
  }
  return sets_.end();
}

std::optional<fetched_set> fetched_queue::pop(bool helping, bool has_records, bool skips,
                                              partition_table::positions& removals) {
  for (;;) {
    const auto next = next_ready(helping);
    if (next == sets_.end()) return std::nullopt;
    assigned_partition* const state = partitions_.current(next->what());
    if (!state) {
      sets_.erase(next);
      continue;
    }
    if (has_records && next->what().failure && next->what().batches.empty()) return std::nullopt;
    if (!partitions_.prepare_read(next->what().partition, *state, skips, removals)) continue;
    KAFKA_ASSERT(next->what().version >= state->seek_version, "no record from before a seek is returned");
    KAFKA_ASSERT(skips || !state->log.ranges_commit, "metadata that marks records as processed is removed first");
    std::optional<fetched_set> out(std::move(*next));
    next == sets_.begin() ? sets_.pop_front() : void(sets_.erase(next));
    opening_ = state->version;
    return out;
  }
}

std::vector<std::shared_ptr<unpacking>> fetched_queue::begin_ahead() {
  std::vector<std::shared_ptr<unpacking>> out;
  if (!std::exchange(unbegun_, false)) return out;
  bool is_first = true;
  std::size_t parked = 0;
  for (fetched_set& one : sets_) {
    const assigned_partition* const state = partitions_.current(one.what());
    if (!state || !partitions_.is_wanted(*state)) {
      for (const auto& work : one.ahead_) parked += work->held_bytes();
      continue;
    }
    unpacker_->set_parked(parked);
    if (!one.begin(unpacker_, std::exchange(is_first, false), out)) {
      unbegun_ = true;
      break;
    }
  }
  return out;
}

std::shared_ptr<unpacking> fetched_queue::awaited_task() {
  for (const fetched_set& one : sets_) {
    const assigned_partition* const state = partitions_.current(one.what());
    if (!state || !partitions_.is_wanted(*state)) continue;
    const bool is_unfinished = !one.ahead_.empty() && one.ahead_.front()->now() != unpacking::state::done;
    return is_unfinished ? one.ahead_.front() : nullptr;
  }
  return nullptr;
}

void fetched_queue::drop(const topic_partition& where) {
  std::erase_if(sets_, [&](const fetched_set& one) { return one.what().partition == where; });
}

void fetched_queue::drop_unassigned() {
  std::erase_if(sets_, [&](const fetched_set& one) { return !partitions_.find(one.what().partition); });
}

bool fetched_queue::has_only_unwanted() {
  const bool any_waits = std::any_of(partitions_.begin(), partitions_.end(),
                                     [&](const auto& one) { return partitions_.is_wanted(one.second); });
  return any_waits && !has_wanted();
}

bool fetched_queue::has_wanted() {
  return std::any_of(sets_.begin(), sets_.end(), [&](const fetched_set& one) {
    const assigned_partition* const state = partitions_.current(one.what());
    return state && partitions_.is_wanted(*state);  // whether or not the set has been decompressed
  });
}

std::vector<fetch_start> fetched_queue::drop_unwanted() {
  std::vector<fetch_start> out;
  for (auto& [where, state] : partitions_) {
    if (partitions_.is_wanted(state) || !state.at.offset) continue;
    const auto dropped = std::erase_if(sets_, [&](const fetched_set& one) {
      return one.what().partition == where && one.what().version == state.version && one.what().charge;
    });
    if (dropped > 0) out.push_back(partitions_.fetch_again(where, state));
  }
  return out;
}

}  // namespace kafka::client
