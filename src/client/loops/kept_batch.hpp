// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstddef>
#include <memory>
#include <vector>

#include <kafka/record.hpp>

#include "base/buffer_pool.hpp"
#include "protocol/records/record_chunk.hpp"

namespace kafka::client {

/// The memory that polled records keep alive. It counts buffers, not records: a decompressed batch lives as long as one
/// of its records, and an uncompressed one keeps the whole response. Only bytes() may be called by any thread.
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

  /// Counts the buffer of these bytes until the last copy of the pointer is gone. Batches of one response follow each
  /// other, and share it.
  [[nodiscard]] std::shared_ptr<const lease> keep(const shared_bytes& bytes);
  [[nodiscard]] std::size_t bytes() const noexcept { return bytes_.load(std::memory_order_relaxed); }

 private:
  std::atomic<std::size_t> bytes_{0};
  std::weak_ptr<const lease> last_;
  const std::byte* last_at_ = nullptr;
  std::size_t last_size_ = 0;
};

/// Polled records of one batch, until the last of them is handled.
struct kept_batch {
  kept_batch(record_chunk chunk, kept_memory& memory);

  /// Not a `records`, which would keep the views of handled records too.
  record_chunk content;
  std::shared_ptr<const kept_memory::lease> counted;
  /// Records that are not handled.
  std::size_t left = 0;
};

/// The same records, of one batch and in order, in memory that keeps nothing else alive. Null if that is impossible.
[[nodiscard]] std::unique_ptr<kept_batch> copy_of(const kept_batch& from, const std::vector<record_view>& which,
                                                  buffer_pool& pool, kept_memory& memory);

}  // namespace kafka::client
