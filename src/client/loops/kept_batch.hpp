// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <stop_token>
#include <unordered_map>
#include <vector>

#include <kafka/record.hpp>

#include "base/buffer_pool.hpp"
#include "protocol/records/record_chunk.hpp"

namespace kafka::client {

/// The memory that polled records keep alive. It counts buffers, not records: a decompressed batch lives as long as one
/// of its records, and an uncompressed one keeps the whole response. Only bytes() is thread-safe.
class kept_memory {
 public:
  class lease {
   public:
    lease(std::atomic<std::size_t>& sum, std::size_t bytes) noexcept : sum_(sum), bytes_(bytes) { sum_ += bytes; }
    lease(const lease&) = delete;
    lease& operator=(const lease&) = delete;
    ~lease() { sum_ -= bytes_; }
    [[nodiscard]] std::size_t bytes() const noexcept { return bytes_; }

   private:
    std::atomic<std::size_t>& sum_;
    const std::size_t bytes_;
  };

  /// Adds the size of the buffer that holds `bytes` to bytes(), until the last copy of the returned pointer is
  /// destroyed. Calls for one buffer, such as for the uncompressed batches of one response, return the same `lease`
  /// object, so that buffer is counted once.
  [[nodiscard]] std::shared_ptr<const lease> keep(const shared_bytes& bytes);
  [[nodiscard]] std::size_t bytes() const noexcept { return bytes_.load(std::memory_order_relaxed); }

 private:
  std::atomic<std::size_t> bytes_{0};
  /// By buffer. Expired entries are removed when there are `sweep_at_` entries.
  std::unordered_map<const void*, std::weak_ptr<const lease>> leases_;
  std::size_t sweep_at_ = 0;
};

/// The bytes of a record's key and value.
[[nodiscard]] inline std::uint32_t payload_size(const record_view& record) {
  return static_cast<std::uint32_t>(record.key().size() + record.value().size());
}

/// Keeps the polled records of one batch alive until the last of them is finished or dropped.
struct kept_batch {
  kept_batch(record_chunk chunk, kept_memory& memory, std::stop_token token = {});

  /// This is a record_chunk, because a kafka::records object would also keep a view of each finished record in memory.
  record_chunk content;
  std::shared_ptr<const kept_memory::lease> buffer;
  /// The number of records that are not yet finished or dropped.
  std::size_t unfinished = 0;
  /// For the handlers of these records.
  std::stop_token stop;
  /// Whether copy_of() has made it.
  bool is_copy = false;
};

/// Copies the records in `which` into a new batch that keeps no other memory alive. They must belong to `from`, and be
/// in offset order. Returns null if they cannot be copied.
[[nodiscard]] std::unique_ptr<kept_batch> copy_of(const kept_batch& from, const std::vector<record_view>& which,
                                                  buffer_pool& pool, kept_memory& memory);

}  // namespace kafka::client
