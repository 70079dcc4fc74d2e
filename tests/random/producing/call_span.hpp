// SPDX-License-Identifier: Apache-2.0
// When calls happen: in which order, and how late.
#pragma once

#include <atomic>
#include <cstdint>

#include "random/frame/program.hpp"
#include "random/world/world.hpp"

namespace kafka::test {

/// Rises with each call, so it orders the events of all threads even within one tick of the clock.
[[nodiscard]] inline std::int64_t next_moment() {
  static std::atomic<std::int64_t> last = 0;
  return ++last;
}

/// Encloses a call. Calls whose spans overlap may take effect in either order.
struct call_span {
  std::int64_t began = next_moment();
  std::int64_t ended = INT64_MAX;

  void end() { ended = next_moment(); }
  [[nodiscard]] bool precedes(const call_span& other) const { return ended < other.began; }
  [[nodiscard]] bool overlaps(const call_span& other) const { return !precedes(other) && !other.precedes(*this); }
};

/// The time since `since` in which no thread was stalled.
[[nodiscard]] inline millis unstalled_since(millis since) {
  const millis passed = now() - since;
  const std::chrono::nanoseconds stalled(world::stalled_ns_since(std::chrono::nanoseconds(since).count()));
  return passed - std::chrono::ceil<millis>(stalled);
}

[[nodiscard]] inline bool is_past_limit(millis since, millis limit) {
  return now() - since > limit + slack && unstalled_since(since) > limit + slack;
}

/// Whatever was due before this time must have happened.
[[nodiscard]] inline millis settled_time() {
  millis since = now() - slack;
  while (unstalled_since(since) < slack) since -= 50ms;
  return since;
}

}  // namespace kafka::test
