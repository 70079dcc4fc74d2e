// SPDX-License-Identifier: Apache-2.0
// What the replaced functions need of the scheduler. This folder is compiled without sanitizers and uses no container:
// the thread sanitizer must not see the scheduler's hand-overs, or it would take all accesses for ordered.
#pragma once

#include <dlfcn.h>
#include <pthread.h>

#include <cstdint>

#include "random/world/world.hpp"

/// The function that `name` replaces: that of a sanitizer, or of the C library.
#define KAFKA_REPLACED(name)                                                                   \
  ([] {                                                                                        \
    static void* next_one = nullptr;                                                           \
    if (!__atomic_load_n(&next_one, __ATOMIC_RELAXED))                                         \
      __atomic_store_n(&next_one, kafka::test::world::find_replaced(#name), __ATOMIC_RELAXED); \
    return reinterpret_cast<decltype(&::name)>(next_one);                                      \
  }())

namespace kafka::test::world {

constexpr std::int64_t never = INT64_MAX;

[[nodiscard]] void* find_replaced(const char* name);

/// Whether the calling thread is scheduled here. If not, the replaced functions do what they always do.
[[nodiscard]] bool is_inside();
/// Like elapsed_ns(), but takes a microsecond, so that a loop that watches the clock ends.
[[nodiscard]] std::int64_t read_clock();
[[nodiscard]] std::uint64_t draw();
/// How often the calling thread has waited, other than in maybe_preempt().
[[nodiscard]] long count_waits();

/// Sometimes lets other threads run, and sometimes for a few milliseconds.
void maybe_preempt();
/// See allow_stalls.
void maybe_stall_after_unlock();
void maybe_stall_in_codec();
/// Take this before checking the condition of a wait, so that a wake() from a parallel thread cannot be missed.
[[nodiscard]] unsigned ticket_for(const void* object);
/// Waits for a wake(object) after `ticket` was taken, and may end without one. False if `deadline` comes first.
bool wait_on(const void* object, unsigned ticket, std::int64_t deadline);
/// Waits until poll(2) would report one of `events`, or until `deadline`.
void wait_on_descriptor(int descriptor, short events, std::int64_t deadline);
/// Returns how many threads it woke.
int wake(const void* object, int most);

/// Where the threads of a suspended process stop: after a wait, so that they hold no lock that another process needs.
void stop_while_suspended();

int start_thread(pthread_t* handle, const pthread_attr_t* attributes, void* (*function)(void*), void* argument);
void wait_for_thread(pthread_t handle);

}  // namespace kafka::test::world
