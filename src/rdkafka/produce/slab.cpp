// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/produce/slab.hpp"

#include <atomic>
#include <cstdint>
#include <new>

namespace kafka::rdkafka {

namespace {

constexpr std::size_t alignment = alignof(std::int64_t);
constexpr std::size_t block_size = 64U << 10U;

constexpr std::size_t aligned(std::size_t size) noexcept {
  return (size + alignment - 1) / alignment * alignment;
}

struct block {
  /// Objects that live here. While a thread still takes some, it counts for more than there can be.
  std::atomic<std::int64_t> left{0};
};
constexpr std::int64_t open_count = std::int64_t{1} << 40U;
constexpr std::size_t block_header = aligned(sizeof(block));
constexpr std::size_t object_header = aligned(sizeof(block*));

void subtract(block* from, std::int64_t count) noexcept {
  if (from->left.fetch_sub(count, std::memory_order_acq_rel) != count) return;
  from->~block();
  ::operator delete(from);
}

block* make_block(std::size_t size, std::int64_t left) {
  block* const out = new (::operator new(size)) block;
  out->left.store(left, std::memory_order_relaxed);
  return out;
}

/// Puts an object of `size` bytes, headers included, at this place.
void* place(block* in, std::size_t at) noexcept {
  std::byte* const begin = reinterpret_cast<std::byte*>(in) + at;
  *reinterpret_cast<block**>(begin) = in;
  return begin + object_header;
}

/// The block from which a thread takes.
struct current_block {
  block* open = nullptr;
  std::size_t used = 0;
  std::int64_t taken = 0;

  ~current_block() { close(); }
  void close() noexcept {
    if (open) subtract(open, open_count - taken);
    open = nullptr;
  }
};

thread_local current_block current;

}  // namespace

void* slab::take(std::size_t size) {
  const std::size_t wanted = aligned(size) + object_header;
  if (wanted > block_size / 4) return place(make_block(block_header + wanted, 1), block_header);
  if (!current.open || current.used + wanted > block_size) {
    current.close();
    current.open = make_block(block_size, open_count);
    current.used = block_header;
    current.taken = 0;
  }
  void* const out = place(current.open, current.used);
  current.used += wanted;
  ++current.taken;
  return out;
}

void slab::release(void* memory) noexcept {
  subtract(*reinterpret_cast<block**>(static_cast<std::byte*>(memory) - object_header), 1);
}

}  // namespace kafka::rdkafka
