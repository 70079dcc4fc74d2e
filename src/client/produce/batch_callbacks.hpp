// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include <kafka/producer.hpp>

namespace kafka::client {

/// The delivery callbacks of a batch, each with the index and timestamp of its record.
///
/// The callback of a small record takes more memory than the record, and does not count against buffer.memory. To save
/// memory, consecutive records with the same timestamp share one `run`, and the callbacks are stored in blocks. A
/// vector that doubles would leave up to half of its memory unused, and holes of that size in the heap.
class batch_callbacks {
 public:
  [[nodiscard]] std::size_t size() const noexcept { return size_; }
  [[nodiscard]] bool empty() const noexcept { return size_ == 0; }
  void clear() noexcept { *this = {}; }

  /// Reserves memory, so that the next add() with these arguments allocates nothing.
  void reserve(timestamp_ms timestamp, std::int32_t index) {
    if (last_block_.size() == last_block_.capacity()) begin_block();
    if (begins_run(timestamp, index) && !empty() && runs_.size() == runs_.capacity())
      runs_.reserve(2 * runs_.size() + 1);
  }

  /// Adds the callback of the record at `index` in the batch. Each call must have a higher `index` than the previous
  /// one.
  void add(delivery_callback&& done, timestamp_ms timestamp, std::int32_t index) {
    if (last_block_.size() == last_block_.capacity()) begin_block();
    if (begins_run(timestamp, index)) {
      if (last_run_.first != last_run_.end) runs_.push_back(last_run_);
      last_run_ = {timestamp, index, index};
    }
    last_block_.push_back(std::move(done));
    done = nullptr;  // with libc++, the moved-from function can still hold a copy
    ++last_run_.end;
    ++size_;
  }

  /// Calls `visit(done, timestamp, index)` for each callback, in order. `visit` may move from `done`.
  template <class Visit>
  void for_each(const Visit& visit) {
    std::size_t next_run = 0;
    run rest;
    for (std::size_t at = 0; at <= blocks_.size(); ++at) {
      for (delivery_callback& done : at < blocks_.size() ? blocks_[at] : last_block_) {
        if (rest.first == rest.end) rest = next_run < runs_.size() ? runs_[next_run++] : last_run_;
        visit(done, rest.timestamp, rest.first++);
      }
    }
  }

 private:
  struct run {
    timestamp_ms timestamp = -1;
    std::int32_t first = 0;
    std::int32_t end = 0;
  };
  static constexpr std::size_t block_min = 4;
  static constexpr std::size_t block_max = 1024;

  [[nodiscard]] bool begins_run(timestamp_ms timestamp, std::int32_t index) const noexcept {
    return timestamp != last_run_.timestamp || index != last_run_.end;
  }
  void begin_block() {
    if (!last_block_.empty()) blocks_.push_back(std::move(last_block_));
    last_block_.clear();
    last_block_.reserve(std::clamp(size_, block_min, block_max));
  }

  // The last block of callbacks and the last `run` (records with the same timestamp) are kept outside their vectors, so
  // that a batch of one record needs only one allocation.
  std::vector<std::vector<delivery_callback>> blocks_;
  std::vector<delivery_callback> last_block_;
  std::vector<run> runs_;
  run last_run_;
  std::size_t size_ = 0;
};

}  // namespace kafka::client
