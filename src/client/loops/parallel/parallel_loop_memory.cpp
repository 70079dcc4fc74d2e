// SPDX-License-Identifier: Apache-2.0
// Limits the memory of a parallel loop. A single unfinished record keeps its whole buffer alive, so a few slow keys
// could fill the memory with finished records. The loop then copies the unfinished ones out of such buffers.
#include <algorithm>
#include <new>

#include "client/loops/parallel/parallel_loop.hpp"

namespace kafka::client {

namespace {

/// The records in one buffer that no handler has started.
struct waiting_in_buffer {
  std::map<kept_batch*, std::vector<key_schedule::ticket>> by_batch;
  std::size_t bytes = 0;

  [[nodiscard]] bool is_worth_copying(std::size_t buffer_bytes) const {
    for (const auto& [batch, waiting] : by_batch) {
      // A running handler keeps the buffer alive anyway.
      if (waiting.size() < batch->unfinished) return false;
    }
    return 2 * bytes <= buffer_bytes;
  }
};

}  // namespace

std::size_t parallel_loop::bytes_max() const {
  const std::size_t limit = engine_.config().prefetch_bytes_max;
  return limit - std::min(limit / 2, engine_.bytes_waiting());
}

bool parallel_loop::is_compaction_due() const {
  const std::size_t limit = bytes_max();
  const std::size_t kept = memory_.bytes();
  if (kept < limit / 2) return false;
  if (after({}) < may_compact_at_) return false;
  if (kept >= limit) return true;
  return kept >= bytes_after_compaction_ + limit / 16;
}

void parallel_loop::compact_memory() {
  batches spent;
  {
    const std::lock_guard lock(mutex_);
    reclaim_records(spent);

    std::vector<ticket> waiting;
    for (const auto& [where, state] : partitions_) schedule_.append_waiting(state.queue, waiting);
    std::map<const kept_memory::lease*, waiting_in_buffer> buffers;
    for (const ticket one : waiting) {
      const auto& [record, batch] = tasks_[one];
      // Its buffer may be much larger than its keys and values, but that of another copy would be the same.
      const bool is_whole_copy = batch->is_copy && batch->unfinished == batch->content.count;
      if (is_whole_copy) continue;
      waiting_in_buffer& content = buffers[batch->buffer.get()];
      content.by_batch[batch].push_back(one);
      content.bytes += payload_size(record);
    }

    for (const auto& [buffer, content] : buffers) {
      if (!content.is_worth_copying(buffer->bytes())) continue;
      for (const auto& [batch, tickets] : content.by_batch) replace_by_copy(batch, tickets, spent);
    }
    wake_handlers();
    // The search takes about 0.1 µs per record, so this gives it a fortieth of the time. The pause begins only now,
    // because copying many small batches can take longer than that, and the handlers must get their turn.
    may_compact_at_ = after({}) + std::chrono::microseconds(4 * schedule_.all().records);
  }
  spent.clear();
  bytes_after_compaction_ = memory_.bytes();
}

void parallel_loop::replace_by_copy(kept_batch* from, const std::vector<ticket>& tickets, batches& spent) {
  KAFKA_ASSERT(tickets.size() == from->unfinished, "no handler uses a batch that is replaced");
  std::vector<record_view> views;
  std::unique_ptr<kept_batch> copy;
  try {
    views.reserve(tickets.size());
    for (const ticket one : tickets) views.push_back(tasks_[one].record);
    copy = copy_of(*from, views, copies_, memory_);
  } catch (const std::bad_alloc&) {
    return;  // the records stay where they are
  }
  if (!copy) return;

  protocol::record_cursor cursor = copy->content.cursor;
  copy->content.decode(cursor, views.size(), views.data());
  kept_batch* const batch = copy.release();  // release(ticket) frees it with its last record
  for (std::size_t index = 0; index < tickets.size(); ++index) tasks_[tickets[index]] = {views[index], batch};
  spent.emplace_back(from);
}

}  // namespace kafka::client
