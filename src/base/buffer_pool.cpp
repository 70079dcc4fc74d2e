// SPDX-License-Identifier: Apache-2.0
#include "base/buffer_pool.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <bit>
#include <memory>
#include <mutex>
#include <new>
#include <utility>

#include "base/assertion.hpp"
#include "base/process.hpp"
#include "system/memory.hpp"

namespace kafka {

namespace {

// One size class for each power of two. The block's header does not count.
constexpr std::size_t smallest = std::size_t{1} << 8U;
constexpr std::size_t largest = std::size_t{1} << (sizeof(std::size_t) >= 8 ? 36U : 30U);  // larger is a mistake
constexpr std::size_t class_count = static_cast<std::size_t>(std::bit_width(largest) - std::bit_width(smallest)) + 1;

// The heap serves small blocks quickly, and can reuse their memory for other sizes. So few of each such size are kept.
constexpr std::size_t small_block_max = std::size_t{8} << 10U;
constexpr std::size_t idle_small_blocks_max = 256;

std::size_t class_of(std::size_t capacity) noexcept {
  return static_cast<std::size_t>(std::bit_width(capacity / smallest / 2));
}

/// The idle blocks of one size, linked through block::owner. The last one that was returned is lent first.
struct idle_list {
  void push(base::block* block) noexcept {
    block->owner = std::exchange(first, block);
    ++count;
  }
  [[nodiscard]] base::block* pop() noexcept {
    unused = std::min(unused, --count);
    return std::exchange(first, static_cast<base::block*>(first->owner));
  }

  base::block* first = nullptr;
  std::size_t count = 0;
  /// The lowest count since buffer_pool::free_unused() was called.
  std::size_t unused = 0;
};

}  // namespace

/// Lives as long as the pool or any block that came from it.
struct buffer_pool::state {
  state(std::size_t idle_max, std::size_t all_max) noexcept : retained_max(idle_max), held_max(all_max) {}

  [[nodiscard]] base::block* lend(std::size_t capacity);
  /// Removes idle blocks if they exceed `limit` together with the lent blocks. Called under the lock; the caller
  /// frees the blocks outside of it.
  [[nodiscard]] base::block* trim(std::size_t limit) noexcept;
  static void take_back(base::block* block) noexcept;
  void close() noexcept;
  /// False in a child process if a thread of the parent may have held the lock at the time of the fork.
  [[nodiscard]] bool may_lock() noexcept {
    if (!origin.is_inherited() || was_free) return true;
    const std::unique_lock lock(mutex, std::try_to_lock);
    if (lock) was_free = true;
    return was_free;
  }

  /// Called under the lock.
  void publish_held() noexcept { held.store(retained + lent, std::memory_order_relaxed); }

  process_origin origin;
  std::atomic<bool> was_free{false};
  mutable std::mutex mutex;
  std::array<idle_list, class_count> idle{};
  std::size_t retained = 0;
  std::size_t retained_max;
  std::size_t lent = 0;
  std::size_t held_max;
  std::atomic<std::size_t> held{0};               // retained + lent, for readers without the lock
  std::size_t holders = 1;                        // the pool itself and every lent block
  void (*free)(base::block*) noexcept = nullptr;  // frees a block from allocate_block
};

base::block* buffer_pool::state::lend(std::size_t capacity) {
  const std::size_t index = class_of(capacity);
  base::block* surplus = nullptr;
  void (*free_it)(base::block*) noexcept = nullptr;
  {
    const std::lock_guard lock(mutex);
    ++holders;
    lent += capacity;
    if (idle[index].first) {
      base::block* const block = idle[index].pop();
      retained -= block->capacity;
      block->owner = this;
      KAFKA_ASSERT(block->references.load() == 0, "a buffer is reused only when nothing refers to it");
      block->references.store(1, std::memory_order_relaxed);
      return block;
    }
    surplus = trim(held_max);
    publish_held();
    free_it = free;
  }
  base::block* made = nullptr;
  while (surplus) free_it(std::exchange(surplus, static_cast<base::block*>(surplus->owner)));
  try {
    made = base::allocate_block(capacity);
  } catch (...) {
    const std::lock_guard lock(mutex);
    --holders;  // never the last one: the pool itself still counts
    lent -= capacity;
    publish_held();
    throw;
  }
  const std::lock_guard lock(mutex);
  free = std::exchange(made->release, take_back);
  made->owner = this;
  return made;
}

base::block* buffer_pool::state::trim(std::size_t limit) noexcept {
  base::block* out = nullptr;
  for (idle_list& list : idle) {
    while (list.first && retained + lent > limit) {
      base::block* const block = list.pop();
      retained -= block->capacity;
      block->owner = std::exchange(out, block);
    }
  }
  return out;
}

// Called when the last owner releases a block. The state lives at least until the block is no longer counted below.
void buffer_pool::state::take_back(base::block* block) noexcept {
  auto* self = static_cast<state*>(block->owner);
  if (!self->may_lock()) return;
  void (*free_it)(base::block*) noexcept = nullptr;
  bool keep = false;
  bool last = false;
  {
    const std::lock_guard lock(self->mutex);
    free_it = self->free;
    self->lent -= block->capacity;
    keep = block->capacity <= self->retained_max && self->retained <= self->retained_max - block->capacity &&
           self->retained + self->lent + block->capacity <= self->held_max;
    if (keep && block->capacity <= small_block_max)
      keep = self->idle[class_of(block->capacity)].count < idle_small_blocks_max;
    if (keep) {
      self->idle[class_of(block->capacity)].push(block);
      self->retained += block->capacity;
    }
    self->publish_held();
    last = --self->holders == 0;
  }
  if (!keep) free_it(block);
  if (last) delete self;
}

void buffer_pool::state::close() noexcept {
  std::array<idle_list, class_count> lists{};
  void (*free_it)(base::block*) noexcept = nullptr;
  bool last = false;
  {
    const std::lock_guard lock(mutex);
    free_it = free;
    lists.swap(idle);
    retained = 0;
    retained_max = 0;  // blocks returned later are freed
    last = --holders == 0;
  }
  for (idle_list& list : lists) {
    while (list.first) free_it(list.pop());
  }
  if (last) delete this;
}

buffer_pool::buffer_pool(std::size_t retained_bytes_max, std::size_t held_bytes_max)
    : state_(new state(retained_bytes_max, held_bytes_max)) {}

buffer_pool::~buffer_pool() {
  state_->close();
}

std::size_t buffer_pool::capacity_of(std::size_t capacity) noexcept {
  return capacity > largest ? capacity : std::bit_ceil(std::max(capacity, smallest));
}

unique_buffer buffer_pool::take(std::size_t capacity) {
  if (capacity > largest) throw std::bad_alloc();
  return unique_buffer(state_->lend(capacity_of(capacity)));
}

void buffer_pool::free_unused() noexcept {
  idle_list surplus;
  std::unique_lock lock(state_->mutex);
  for (idle_list& list : state_->idle) {
    for (std::size_t left = list.unused; left > 0; --left) {
      surplus.push(list.pop());
      state_->retained -= surplus.first->capacity;
    }
    list.unused = list.count;
  }
  state_->publish_held();
  const auto free_it = state_->free;
  lock.unlock();
  while (surplus.first) {
    base::block* const block = surplus.pop();
    // Freeing a block is not enough: allocators keep its pages as long as other memory surrounds it.
    system::release_pages(block->data(), block->capacity);
    free_it(block);
  }
}

std::size_t buffer_pool::held_bytes() const noexcept {
  return state_->held.load(std::memory_order_relaxed);
}

std::size_t buffer_pool::retained_bytes() const {
  const std::lock_guard lock(state_->mutex);
  return state_->retained;
}

}  // namespace kafka
