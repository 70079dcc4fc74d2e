// SPDX-License-Identifier: Apache-2.0
// Counts what operator new has handed out.
#include <malloc.h>

#include <cstdlib>
#include <new>

#include "random/world/world.hpp"

namespace {

std::int64_t allocated = 0;

void count(void* block, std::int64_t sign) {
  __atomic_fetch_add(&allocated, sign * static_cast<std::int64_t>(::malloc_usable_size(block)), __ATOMIC_RELAXED);
}

}  // namespace

std::int64_t kafka::test::world::heap_bytes() {
  return __atomic_load_n(&allocated, __ATOMIC_RELAXED);
}

void* operator new(std::size_t size, const std::nothrow_t&) noexcept {
  void* block = std::malloc(size == 0 ? 1 : size);
  count(block, 1);
  return block;
}

void* operator new(std::size_t size) {
  if (void* block = operator new(size, std::nothrow)) return block;
  throw std::bad_alloc();
}

void operator delete(void* block) noexcept {
  count(block, -1);
  std::free(block);
}

void operator delete(void* block, std::size_t) noexcept {
  operator delete(block);
}

void operator delete(void* block, const std::nothrow_t&) noexcept {
  operator delete(block);
}
