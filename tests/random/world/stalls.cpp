// SPDX-License-Identifier: Apache-2.0
// The record of all stalls. It takes no lock, which would order the threads for the thread sanitizer.
#include "random/world/world.hpp"

namespace kafka::test::world {
namespace {

struct interval {
  std::int64_t begin = 0;
  std::int64_t end = 0;
};

constexpr int stalls_max = 4096;
/// In the order in which they began.
interval stalls[stalls_max];
int stalls_begun = 0;

}  // namespace

void stall_ns(std::int64_t duration) {
  const int at = __atomic_fetch_add(&stalls_begun, 1, __ATOMIC_RELAXED);
  if (at >= stalls_max) return;
  const std::int64_t begin = elapsed_ns();
  __atomic_store_n(&stalls[at].begin, begin, __ATOMIC_RELAXED);
  __atomic_store_n(&stalls[at].end, begin + duration, __ATOMIC_RELEASE);
  pass_ns(duration);
}

std::int64_t stalled_ns_since(std::int64_t since) {
  const std::int64_t now = elapsed_ns();
  const int count = __atomic_load_n(&stalls_begun, __ATOMIC_RELAXED);
  std::int64_t total = 0;
  std::int64_t counted_until = since;
  for (int at = 0; at < count && at < stalls_max; ++at) {
    std::int64_t end = __atomic_load_n(&stalls[at].end, __ATOMIC_ACQUIRE);
    std::int64_t begin = __atomic_load_n(&stalls[at].begin, __ATOMIC_RELAXED);
    if (end > now) end = now;
    if (begin < counted_until) begin = counted_until;
    if (end <= begin) continue;
    total += end - begin;
    counted_until = end;
  }
  return total;
}

}  // namespace kafka::test::world
