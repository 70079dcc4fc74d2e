// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstring>
#include <span>
#include <utility>

#include "base/buffer_pool.hpp"

namespace kafka::net {

/// Bytes that are added at the end and taken from the front. The memory comes from a pool, and can be released while
/// the queue is empty.
class byte_queue {
 public:
  explicit byte_queue(buffer_pool& pool) noexcept : pool_(&pool) {}

  [[nodiscard]] bool empty() const noexcept { return begin_ == end_; }
  [[nodiscard]] std::size_t capacity() const noexcept { return buffer_.capacity(); }
  [[nodiscard]] std::span<const std::byte> content() const noexcept { return {buffer_.data() + begin_, end_ - begin_}; }

  /// Returns space for at least `count` bytes at the end of the queue. After writing into it, call added().
  [[nodiscard]] std::span<std::byte> room(std::size_t count) {
    if (capacity() - end_ < count) make_room(count);
    return {buffer_.data() + end_, capacity() - end_};
  }
  void added(std::size_t count) noexcept { end_ += std::min(count, capacity() - end_); }
  void taken(std::size_t count) noexcept {
    begin_ += std::min(count, end_ - begin_);
    if (begin_ == end_) begin_ = end_ = 0;
  }
  /// How many bytes can be added cheaply. The space before the content counts only if the content, which would have to
  /// be moved, fills at most a quarter of the buffer.
  [[nodiscard]] std::size_t free_bytes() const noexcept {
    const std::size_t waiting = end_ - begin_;
    return capacity() - (waiting <= capacity() / 4 ? waiting : end_);
  }
  /// Frees the memory. The queue must be empty.
  void release() noexcept { buffer_ = unique_buffer(); }

 private:
  void make_room(std::size_t count) {
    const std::size_t waiting = end_ - begin_;
    if (capacity() - waiting >= count) {
      std::memmove(buffer_.data(), buffer_.data() + begin_, waiting);
    } else {
      unique_buffer larger = pool_->take(waiting + count);
      if (waiting != 0) std::memcpy(larger.data(), buffer_.data() + begin_, waiting);
      buffer_ = std::move(larger);
    }
    begin_ = 0;
    end_ = waiting;
  }

  buffer_pool* pool_;
  unique_buffer buffer_;
  std::size_t begin_ = 0;
  std::size_t end_ = 0;
};

}  // namespace kafka::net
