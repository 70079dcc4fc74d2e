// SPDX-License-Identifier: Apache-2.0
// A process in virtual time. The files of this folder replace the functions of the C library by which threads wait,
// read clocks and open sockets, so the unchanged library runs repeatably and as fast as the processor allows.
#pragma once

#include <cstdint>

namespace kafka::test::world {

enum class threading : std::uint8_t {
  serial,    ///< One thread runs at a time, and the seed decides which.
  parallel,  ///< All threads that do not wait run at once, as the system schedules them. A seed is not repeatable.
};

/// From now on, the clocks jump when all threads wait, so the machine's load cannot make anything
/// late. `on_hang` is called if they would wait beyond `limit_ns` from now, and must end the process. Only the caller
/// and the threads that descend from it take part.
void enter(std::uint64_t seed, threading how, std::int64_t limit_ns, void (*on_hang)());
/// Returns the caller of a serial enter() to real time. Threads that are left stand still until it enters again.
void leave();
/// With some seeds, a thread runs until it waits. After this call, one that only takes locks cannot starve the others.
void ensure_preemption();
/// After this call, each thread runs until it waits.
void forbid_preemption();
[[nodiscard]] bool is_parallel();
/// From now on, getrandom(2) has a sequence of its own, so that clients get the same seeds however often threads
/// have switched. Only for threading::serial.
void seed_getrandom(std::uint64_t seed);

/// From now on, `handler` replaces connect(2) for these ports. It returns 0, or the number of an error.
void intercept_connects(unsigned first_port, unsigned last_port,
                        int (*handler)(int descriptor, std::uint32_t host, unsigned port));

/// Nanoseconds since the first enter().
[[nodiscard]] std::int64_t elapsed_ns();
/// Lets the other threads run for this time.
void pass_ns(std::int64_t duration);

/// From now on, the seed stalls the calling thread and the threads that descend from it, after an unlock or inside a
/// codec. Most stalls are just long enough for the other threads to finish what they can do; a few last up to
/// `longest_ns`. Start the brokers first, or they stall too.
void allow_stalls(std::int64_t longest_ns);
/// Like pass_ns, but ends early when the seed stalls another thread in a codec or for long.
void pass_until_stall(std::int64_t duration);
/// Like pass_ns, but counts as a stall: for a callback that takes long.
void stall_ns(std::int64_t duration);
/// For how long at least one thread was stalled since elapsed_ns() was `since`. A deadline may be missed by that much.
[[nodiscard]] std::int64_t stalled_ns_since(std::int64_t since);

/// The threads that have not ended, including the caller.
[[nodiscard]] int thread_count();
/// Bytes from operator new that were not deleted.
[[nodiscard]] std::int64_t heap_bytes();

}  // namespace kafka::test::world
