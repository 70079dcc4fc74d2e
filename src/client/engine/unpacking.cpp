// SPDX-License-Identifier: Apache-2.0
#include "client/engine/unpacking.hpp"

#include <algorithm>
#include <new>
#include <utility>

namespace kafka::client {

namespace {

std::size_t size_of(const std::vector<protocol::record_batch>& batches) {
  std::size_t out = 0;
  for (const protocol::record_batch& one : batches) out += one.bytes().size();
  return out;
}

}  // namespace

error cannot_open(const protocol::record_batch& batch, const topic_partition& where, const error& why) {
  return why
      .with_context("fetch of " + to_string(where) + ", offsets " + std::to_string(batch.base_offset()) + " to " +
                    std::to_string(batch.last_offset()) + " (seek past them to continue)")
      .with_partition(where, batch.next_offset());
}

error open_batch(const protocol::record_batch& batch, const set_origin& from, buffer_pool& pool, record_chunk& out) {
  error failure = batch.open(pool, out.data);
  if (!failure) failure = out.data.check();
  if (failure) return failure;
  out.topic = from.topic;
  out.partition = from.partition.partition;
  out.leader_epoch = batch.header().partition_leader_epoch;
  out.timestamp_type = batch.header().timestamp_kind();
  out.fetched_bytes = batch.bytes().size();
  // A fetch returns whole batches, so the first may begin before the position. Old formats do not give the number of
  // records.
  protocol::record_cursor walk = out.cursor = out.data.cursor();
  if (batch.header().magic >= 2 && batch.base_offset() >= from.from_offset) {
    out.count = static_cast<std::size_t>(batch.header().record_count);
    return {};
  }
  protocol::record_ref passed;
  while (walk.next(passed)) {
    // A chunk has no holes, even if a faulty producer has written offsets out of order.
    if (out.count > 0 || passed.offset >= from.from_offset) {
      ++out.count;
    } else {
      out.cursor = walk;
    }
  }
  return {};
}

unpacking::unpacking(std::shared_ptr<unpacker> owner, set_origin from, std::size_t first,
                     std::vector<protocol::record_batch> batches, bool is_next)
    : owner_(std::move(owner)),
      from_(std::move(from)),
      first_(first),
      batches_(std::move(batches)),
      is_next_(is_next),
      expected_(size_of(batches_) * owner_->unfolding_.load(std::memory_order_relaxed)) {
  opened_.reserve(batches_.size());  // so that run() allocates memory only for the batches
  owner_->expected_.fetch_add(expected_, std::memory_order_relaxed);
}

unpacking::~unpacking() {
  owner_->expected_.fetch_sub(expected_, std::memory_order_relaxed);
  owner_->release(charged_);
}

bool unpacking::claim() noexcept {
  state before = state::waiting;
  return state_.compare_exchange_strong(before, state::running, std::memory_order_acq_rel);
}

void unpacking::open_all(buffer_pool& pool) noexcept {
  for (const protocol::record_batch& batch : batches_) {
    const bool is_awaited = is_next_ && opened_.empty();
    if (!is_awaited && owner_->opened_.load(std::memory_order_relaxed) >= owner_->window_) return;
    opened& made = opened_.emplace_back();
    try {
      made.failure = open_batch(batch, from_, pool, made.chunk);
    } catch (const std::bad_alloc&) {
      return opened_.pop_back();
    }
    if (made.failure) return;
    made.bytes = made.chunk.data.bytes().pinned_bytes();
    charged_ += made.bytes;
    owner_->charge(batch.bytes().size(), made.bytes);
  }
}

void unpacking::run_or_join() noexcept {
  if (claim()) return run();
  const std::lock_guard after_worker(running_);
}

void unpacking::run() noexcept {
  const std::lock_guard lock(running_);
  open_all(owner_->pool_);
  owner_->expected_.fetch_sub(std::exchange(expected_, 0), std::memory_order_relaxed);
  state_.store(state::done, std::memory_order_release);
}

error unpacking::take(std::size_t index, record_chunk& out) {
  const protocol::record_batch& batch = batches_.at(index - first_);
  error failure;
  if (index - first_ < opened_.size()) {
    opened& wanted = opened_[index - first_];
    out = std::move(wanted.chunk);
    charged_ -= wanted.bytes;
    owner_->release(std::exchange(wanted.bytes, 0));
    failure = std::move(wanted.failure);
  } else {
    failure = open_batch(batch, from_, owner_->pool_, out);
  }
  return failure ? cannot_open(batch, from_.partition, failure) : error();
}

unpacker::unpacker(work_outlet workers, std::shared_ptr<fetch_budget> budget, std::size_t prefetch_bytes)
    : workers_(std::move(workers)),
      budget_(std::move(budget)),
      window_max_(prefetch_bytes / 2),
      pool_(workers_.takes_all() ? window_max_ : prefetch_bytes) {
  set_parked(0);
}

void unpacker::set_parked(std::size_t bytes) noexcept {
  // Two full batches for each thread keep it busy. More would only leave the processors' caches before they are polled.
  const std::size_t busy = (workers_.threads + 1) * (std::size_t{2} << 20U);
  window_.store(workers_.takes_all() ? window_max_ : std::min(window_max_, busy + bytes), std::memory_order_relaxed);
}

void unpacker::charge(std::size_t fetched, std::size_t bytes) noexcept {
  opened_.fetch_add(bytes, std::memory_order_relaxed);
  budget_->charge(bytes);
  // Concurrent threads may lose an update. That is harmless, because only the typical factor matters.
  const std::size_t seen = bytes / std::max<std::size_t>(fetched, 1) + 1;
  unfolding_.store((3 * unfolding_.load(std::memory_order_relaxed) + seen + 3) / 4, std::memory_order_relaxed);
}

void unpacker::release(std::size_t bytes) {
  if (bytes == 0) return;
  opened_.fetch_sub(bytes, std::memory_order_relaxed);
  budget_->release(bytes);
}

bool unpacker::has_room(std::size_t bytes) const noexcept {
  const std::size_t waiting = opened_.load(std::memory_order_relaxed) + expected_.load(std::memory_order_relaxed);
  return waiting + bytes * unfolding_.load(std::memory_order_relaxed) <= window_;
}

void unpacker::run(const std::weak_ptr<unpacking>& work) {
  {
    const auto wanted = work.lock();
    if (!wanted || !wanted->claim()) return;
    wanted->run();
  }
  if (reported_) reported_();
}

void unpacker::post(const std::shared_ptr<unpacking>& work) {
  // Partitions take no turns here, because polls return batches in the order of these calls.
  workers_.post([self = shared_from_this(), work = std::weak_ptr(work)] { self->run(work); }, nullptr);
}

}  // namespace kafka::client
