// SPDX-License-Identifier: Apache-2.0
#include "random/frame/seed.hpp"

#include <fcntl.h>
#include <malloc.h>
#include <sys/resource.h>
#include <unistd.h>

#include <exception>
#include <thread>

#include "random/frame/program.hpp"
#include "random/world/world.hpp"

#ifdef KAFKA_COVERAGE
extern "C" void __gcov_dump();
#endif

namespace kafka::test {
namespace {

constexpr std::chrono::nanoseconds virtual_time_max = 30min;
/// For loops without a wait, and for waits that the scheduler does not know. A seed needs milliseconds.
constexpr rlim_t processor_seconds_max = is_sanitized ? 120 : 20;
constexpr unsigned real_seconds_max = is_sanitized ? 600 : 300;
/// Tables that the library builds on first use stay below this.
constexpr std::int64_t static_bytes_max = 512;

int open_descriptors() {
  int count = 0;
  for (int descriptor = 0; descriptor < 128; ++descriptor) count += ::fcntl(descriptor, F_GETFD) != -1;
  return count;
}

/// Returns by how many bytes the heap has grown.
std::int64_t run_once(const family& of, std::uint64_t seed) {
  const std::int64_t before = world::heap_bytes();
  seed_choices(seed);
  // On a thread of its own, so that what the library keeps for each thread ends, too.
  std::thread([&of] {
    try {
      of.run();
    } catch (const std::exception& thrown) {
      broken("exception", {thrown.what()});
    }
  }).join();
  if (!of.has_processes && !pass_until([] { return world::thread_count() == 1; }, 10s))
    broken("remains", {world::thread_count() - 1, " threads outlive their clients"});
  return world::heap_bytes() - before;
}

/// Only one thread runs at a time, so more arenas would only cost page faults.
void tune_allocator() {
  ::mallopt(M_ARENA_MAX, 1);
  ::mallopt(M_MMAP_THRESHOLD, 16 << 20);
  ::mallopt(M_TRIM_THRESHOLD, 64 << 20);
}

}  // namespace

void run_seed(const family& of, std::uint64_t seed, world::threading how) {
  const rlimit processor_time{processor_seconds_max, processor_seconds_max + 1};
  ::setrlimit(RLIMIT_CPU, &processor_time);
  ::alarm(real_seconds_max);
  if (how == world::threading::serial) tune_allocator();
  world::enter(seed, how, virtual_time_max.count(), [] {
    broken("hang", {"the program does not end"});
    ::_exit(0);
  });
  const int descriptors = open_descriptors();
  const std::int64_t grown = run_once(of, seed);
  if (!of.has_processes) {
    if (const int left = open_descriptors() - descriptors; left > 0)
      broken("remains", {left, " descriptors stay open"});
    if (grown > static_bytes_max) broken("remains", {grown, " bytes stay allocated"});
  }
#ifdef KAFKA_COVERAGE
  __gcov_dump();  // _exit would discard the counts
#endif
  ::_exit(0);
}

}  // namespace kafka::test
