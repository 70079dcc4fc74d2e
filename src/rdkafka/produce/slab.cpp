// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/produce/slab.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdint>
#include <new>

#include "base/thread_kept.hpp"

namespace kafka::rdkafka {

namespace {

constexpr std::size_t alignment = alignof(std::int64_t);
constexpr std::size_t block_size = 64U << 10U;
constexpr std::size_t ahead = 1024;

constexpr std::size_t aligned(std::size_t size) noexcept {
  return (size + alignment - 1) / alignment * alignment;
}

struct block {
  /// Objects that live here. While a thread still takes some, it counts for more than there can be.
  std::atomic<std::int64_t> left{0};
  bool is_mapped = false;
};
constexpr std::int64_t open_count = std::int64_t{1} << 40U;
constexpr std::size_t block_header = aligned(sizeof(block));

void subtract(block* from, std::int64_t count) noexcept {
  if (from->left.fetch_sub(count, std::memory_order_acq_rel) != count) return;
  from->is_mapped ? (void)::munmap(from, block_size) : ::operator delete(from);
}

block* make_block(std::size_t size, std::int64_t left, bool maps = false) {
  void* const mapped =
      maps ? ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) : MAP_FAILED;
  return new (mapped != MAP_FAILED ? mapped : ::operator new(size)) block{left, mapped != MAP_FAILED};
}

std::pair<void*, slab::place> object_at(block* in, std::size_t at) noexcept {
  return {reinterpret_cast<std::byte*>(in) + at, static_cast<slab::place>(at)};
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

/// Inlined, each use of the block would ask the loader for its address again.
[[gnu::noinline]] current_block& block_of_thread(bool is_passing) {
  return thread_kept<std::array<current_block, 2>>::get()[is_passing ? 1 : 0];
}

}  // namespace

std::pair<void*, slab::place> slab::take(std::size_t size, bool is_passing) {
  const std::size_t wanted = aligned(size);
  if (wanted > block_size / 4) return object_at(make_block(block_header + wanted, 1), block_header);
  current_block& current = block_of_thread(is_passing);
  if (!current.open || current.used + wanted > block_size) {
    current.close();
    current.open = make_block(block_size, open_count, is_passing);
    current.used = block_header;
    current.taken = 0;
  }
  const auto out = object_at(current.open, current.used);
  current.used += wanted;
  // The memory has left the cache, and the next atomic operation would wait for what is written to it.
  for (std::size_t at = current.used + ahead - std::min(wanted, ahead); at < std::min(current.used + ahead, block_size);
       at += 64)
    __builtin_prefetch(object_at(current.open, at).first, 1);
  ++current.taken;
  return out;
}

void slab::releaser::operator()(void* memory, place at) noexcept {
  if (void* const in = static_cast<std::byte*>(memory) - at; in != block_) {
    finish();
    block_ = in;
  }
  ++count_;
}

void slab::releaser::finish() noexcept {
  if (count_ > 0) subtract(static_cast<block*>(block_), std::exchange(count_, 0));
}

}  // namespace kafka::rdkafka
