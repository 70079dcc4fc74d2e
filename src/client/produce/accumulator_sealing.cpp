// SPDX-License-Identifier: Apache-2.0
// Decides who seals a closed batch, that is, who compresses it and computes its checksum: the thread that closed the
// batch, or a worker. The batch keeps its place in its queue meanwhile. If it expires before a worker starts on it, the
// strand seals it without compression.
#include <algorithm>
#include <new>
#include <utility>

#include "client/produce/accumulator.hpp"

namespace kafka::client {

/// Batches for one request, which become ready for sending together. If each were sent as soon as it is compressed, the
/// first batches would use up the requests that flow control allows.
struct sealing_group {
  std::vector<accumulator::queue*> queues;
  /// The number of the group's compression tasks that have not ended.
  std::atomic<std::size_t> left{0};
};

namespace {

/// Makes `by` responsible for compressing a batch that is waiting for a worker. Returns false if the batch is not in
/// that state (sealer::any_worker), so at most one caller succeeds.
bool take_offer(producer_batch& batch, sealer by) noexcept {
  sealer before = sealer::any_worker;
  return batch.sealed_by.compare_exchange_strong(before, by);
}

}  // namespace

void seal(producer_batch& batch, compression codec, std::optional<std::int32_t> level) {
  protocol::record_batch_seal how;
  how.codec = codec;
  if (level) how.level = *level;
  if (batch.keeps_uncompressed) how.uncompressed = &batch.uncompressed;
  batch.compression_level = level;
  try {
    batch.seal_failure = batch.writer.seal(how, batch.sealed_bytes);
  } catch (const std::bad_alloc&) {
    batch.seal_failure = {client_errc::out_of_memory, "compressing a batch"};
    // Finish the batch without compression, which needs no further memory. The delivery reports can then show the
    // records, so that the application can send them again.
    (void)batch.writer.seal({}, batch.sealed_bytes);
  }
  batch.sealed.store(true, std::memory_order_release);
}

void clear_old_stamp(producer_batch& batch) {
  if (batch.stamped() || batch.sealed_bytes.header().producer_id < 0) return;
  try {
    batch.sealed_bytes.stamp({});
  } catch (const std::bad_alloc&) {
    batch.seal_failure = {client_errc::out_of_memory, "copying a batch to give it new sequence numbers"};
  }
}

bool accumulator::offer(const queue& of, producer_batch& batch, bool is_due) {
  if (!hooks_.workers.post || of.settings_->compression == compression::none) return false;
  const std::lock_guard lock(mutex_);
  if (!hooks_.workers.takes_all()) {
    const std::size_t bytes = batch.writer.size();
    if (budget_.take(*of.settings_, bytes, live_batches_.size() == 1, batch.last_record_at())) return false;
    if (is_due && sealing_backlog_ >= hooks_.workers.threads &&
        budget_.take_beside_backlog(*of.settings_, bytes, batch.last_record_at()))
      return false;
  }
  batch.sealed_by = sealer::any_worker;
  sealed_.notify_all();
  return true;
}

void accumulator::seal_closed(queue& of, std::span<const batch_ptr> batches) {
  for (const batch_ptr& batch : batches) {
    if (!offer(of, *batch, false)) seal(*batch, of.settings_->compression, of.settings_->compression_level);
  }
  {
    const std::lock_guard lock(mutex_);
    sealed_.notify_all();
  }
  // The tasks are posted last, because posting may run the application's executor, and other threads may be waiting for
  // these batches to be compressed.
  for (const batch_ptr& batch : batches) {
    if (batch->sealed_by == sealer::any_worker) post_sealing(of, batch, nullptr);
  }
}

void accumulator::seal_together(std::span<const offered_batch> batches) {
  const auto group = std::make_shared<sealing_group>();
  group->left = batches.size();
  group->queues.reserve(batches.size());
  for (const offered_batch& one : batches) {
    group->queues.push_back(one.from);
    one.batch->group = group;
  }
  for (const offered_batch& one : batches) post_sealing(*one.from, one.batch, group);
}

void accumulator::post_sealing(queue& of, const batch_ptr& batch, std::shared_ptr<sealing_group> group) {
  if (!group) ++sealing_backlog_;
  // The task holds only a weak reference, so that a queued task does not keep the memory and the callbacks of a batch
  // that has failed.
  auto task = [this, &of, offered = std::weak_ptr(batch), group = std::move(group)] {
    if (const batch_ptr wanted = offered.lock(); wanted && take_offer(*wanted, sealer::its_holder))
      seal(*wanted, of.settings_->compression, of.settings_->compression_level);
    on_task_end(of, group.get());
  };
  hooks_.workers.post(std::move(task), &of);
}

void accumulator::on_task_end(queue& of, sealing_group* group) {
  std::unique_lock lock(mutex_);
  sealed_.notify_all();
  if (!group) {
    --sealing_backlog_;
    mark_changed(of);
  } else if (--group->left == 0) {
    for (queue* const one : group->queues) mark_changed(*one);
  } else if (!has_purge()) {
    return;
  }
  lock.unlock();
  hooks_.wake();
}

steady_time accumulator::await_head(const queue& of, producer_batch& batch, steady_time now) const {
  if (batch.sealed.load(std::memory_order_acquire) && (!batch.group || batch.group->left == 0)) return now;
  if (!hooks_.workers.post) return never;
  const steady_time expiry = batch.last_record_at() + of.settings_->delivery_timeout;
  if (now < expiry) return expiry;
  if (take_offer(batch, sealer::strand)) {
    batch.last_error = {client_errc::timed_out, "no worker had time to compress the batch"};
    seal(batch, compression::none, {});
  }
  // Check again soon: the worker that is compressing this batch does not wake the strand while other batches of the
  // same sealing_group are unfinished.
  constexpr std::chrono::milliseconds look_again{10};
  return batch.sealed ? now : now + look_again;
}

bool accumulator::is_at_rest(purged_batch& one) noexcept {
  one.is_unsealed = one.is_unsealed || take_offer(*one.batch, sealer::strand);
  return one.is_unsealed || one.batch->sealed;
}

void accumulator::await_sealing() {
  std::vector<batch_ptr> closed;
  std::unique_lock moving(purge_mutex_);
  for (queue* const one : all_queues()) {
    const std::lock_guard lock(one->mutex_);
    for (batch_ptr batch = one->closed_.front(); batch; batch = batch->next_closed) closed.push_back(batch);
  }
  std::unique_lock lock(mutex_);
  moving.unlock();
  for (const batch_ptr& batch : closed)
    sealed_.wait(lock, [&] { return batch->sealed || batch->sealed_by != sealer::its_holder; });
  sealed_.wait(lock, [&] { return std::ranges::all_of(purged_.batches, is_at_rest); });
}

}  // namespace kafka::client
