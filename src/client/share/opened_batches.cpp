// SPDX-License-Identifier: Apache-2.0
#include "client/share/opened_batches.hpp"

#include <algorithm>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <new>
#include <utility>
#include <vector>

namespace kafka::client {

namespace {

struct packed_batch {
  protocol::record_batch batch;
  protocol::batch_records records = {};
  /// False if decompression has failed. The client's strand then repeats the decompression in opened_batches::open(),
  /// and so gets the error.
  bool is_open = false;

  [[nodiscard]] const std::byte* address() const noexcept { return batch.bytes().data(); }
};

/// Appends the compressed batches that have acquired records.
void find_packed(const protocol::share_fetch_response::partition& fetched, protocol::read_limits limits,
                 std::vector<packed_batch>& out) {
  limits.checks_crc = false;  // read_acquisition checks the CRCs
  auto range = fetched.acquired_records.begin();
  const auto end = fetched.acquired_records.end();
  for (protocol::record_batch_reader reader(fetched.records, limits); reader.next() == protocol::batch_step::batch;) {
    const protocol::record_batch& batch = reader.batch();
    while (range != end && range->last_offset < batch.base_offset()) ++range;
    if (range == end) return;
    if (batch.header().codec_id() != 0 && range->first_offset <= batch.last_offset()) out.push_back({batch});
  }
}

}  // namespace

struct opened_batches::work {
  /// Decompresses batches until none is left. A task that starts late finds no batch, and so does not use `pool`, which
  /// may be gone by then.
  void take_part(buffer_pool* pool) {
    std::unique_lock lock(mutex);
    while (begun < batches.size()) {
      packed_batch& next = batches[begun++];
      lock.unlock();
      try {
        next.is_open = !next.batch.open(*pool, next.records);
      } catch (const std::bad_alloc&) {
        next.is_open = false;
      }
      lock.lock();
      if (++ended == batches.size()) all_ended.notify_one();
    }
  }

  std::mutex mutex;
  std::condition_variable all_ended;
  std::vector<packed_batch> batches;  // sorted by address
  std::size_t begun = 0;
  std::size_t ended = 0;
};

opened_batches::opened_batches(const protocol::share_fetch_response& response, protocol::read_limits limits,
                               buffer_pool& pool, const work_outlet& workers)
    : pool_(pool) {
  if (!workers.post) return;
  std::vector<packed_batch> found;
  for (const auto& topic : response.responses) {
    for (const auto& one : topic.partitions) find_packed(one, limits, found);
  }
  std::size_t parts = 0;
  std::size_t bytes = 0;
  for (const packed_batch& one : found) {
    bytes += one.batch.bytes().size();
    if (!workers.takes_fetched(bytes)) continue;
    ++parts;
    bytes = 0;
  }
  if (parts < 2) return;
  std::ranges::sort(found, {}, &packed_batch::address);
  work_ = std::make_shared<work>();
  work_->batches = std::move(found);
  constexpr std::size_t executor_tasks_max = 16;
  for (std::size_t left = std::min(parts - 1, workers.takes_all() ? executor_tasks_max : workers.threads); left > 0;
       --left)
    workers.post([shared = work_, buffers = &pool] { shared->take_part(buffers); }, nullptr);
  work_->take_part(&pool);
  std::unique_lock lock(work_->mutex);
  work_->all_ended.wait(lock, [this] { return work_->ended == work_->batches.size(); });
}

opened_batches::~opened_batches() {
  if (!work_) return;
  const std::lock_guard lock(work_->mutex);
  work_->batches.clear();  // tasks that still wait must not keep the records
}

error opened_batches::open(const protocol::record_batch& batch, protocol::batch_records& out) const {
  if (!work_) return batch.open(pool_, out);
  const auto found = std::ranges::lower_bound(work_->batches, batch.bytes().data(), {}, &packed_batch::address);
  if (found == work_->batches.end() || found->address() != batch.bytes().data() || !found->is_open)
    return batch.open(pool_, out);
  out = found->records;
  return {};
}

}  // namespace kafka::client
