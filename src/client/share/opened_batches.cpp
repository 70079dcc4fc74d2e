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

struct compressed_batch {
  protocol::record_batch batch;
  protocol::batch_records records = {};
  /// False if decompression has failed. The client's strand then repeats the decompression in opened_batches::open(),
  /// and so gets the error.
  bool is_open = false;

  [[nodiscard]] const std::byte* address() const noexcept { return batch.bytes().data(); }
};

/// Appends the compressed batches that have acquired records.
void find_compressed(const protocol::share_fetch_response::partition& fetched, protocol::read_limits limits,
                     std::vector<compressed_batch>& out) {
  limits.checks_crc = false;  // read_acquisition checks the CRCs
  auto range = fetched.acquired_records.begin();
  const auto end = fetched.acquired_records.end();
  for (protocol::record_batch_reader reader(fetched.records, limits); reader.next() == protocol::batch_step::batch;) {
    const protocol::record_batch& batch = reader.batch();
    while (range != end && range->last_offset < batch.base_offset()) ++range;
    if (range == end) return;
    const bool is_compressed = batch.header().codec_id() != 0;
    const bool is_acquired = range->first_offset <= batch.last_offset();
    if (is_compressed && is_acquired) out.push_back({batch});
  }
}

/// How many tasks are worth posting, besides the work of the calling thread.
std::size_t count_helpers(const std::vector<compressed_batch>& batches, const work_outlet& workers) {
  constexpr std::size_t executor_tasks_max = 16;
  std::size_t portions = 0;
  std::size_t bytes = 0;
  for (const compressed_batch& one : batches) {
    bytes += one.batch.bytes().size();
    if (!workers.takes_fetched(bytes)) continue;
    ++portions;
    bytes = 0;
  }
  if (portions == 0) return 0;
  return std::min(portions - 1, workers.takes_all() ? executor_tasks_max : workers.threads);
}

}  // namespace

struct opened_batches::work {
  /// Decompresses batches until none is left. A task that starts late finds no batch, and so does not use `pool`, which
  /// may be gone by then.
  void decompress_remaining(buffer_pool* pool) {
    std::unique_lock lock(mutex);
    while (begun < batches.size()) {
      compressed_batch& next = batches[begun++];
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
  std::vector<compressed_batch> batches;  // sorted by address
  std::size_t begun = 0;
  std::size_t ended = 0;
};

opened_batches::opened_batches(const protocol::share_fetch_response& response, protocol::read_limits limits,
                               buffer_pool& pool, const work_outlet& workers)
    : pool_(pool) {
  if (!workers.post) return;
  std::vector<compressed_batch> found;
  for (const auto& topic : response.responses) {
    for (const auto& one : topic.partitions) find_compressed(one, limits, found);
  }
  const std::size_t helpers = count_helpers(found, workers);
  if (helpers == 0) return;
  std::ranges::sort(found, {}, &compressed_batch::address);
  work_ = std::make_shared<work>();
  work_->batches = std::move(found);
  for (std::size_t posted = 0; posted < helpers; ++posted)
    workers.post([shared = work_, buffers = &pool] { shared->decompress_remaining(buffers); }, nullptr);
  work_->decompress_remaining(&pool);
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
  const auto found = std::ranges::lower_bound(work_->batches, batch.bytes().data(), {}, &compressed_batch::address);
  const bool is_listed = found != work_->batches.end() && found->address() == batch.bytes().data();
  if (!is_listed || !found->is_open) return batch.open(pool_, out);
  out = found->records;
  return {};
}

}  // namespace kafka::client
