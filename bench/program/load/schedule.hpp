// SPDX-License-Identifier: Apache-2.0
// When records are due. All times are nanoseconds since the epoch.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <mutex>
#include <optional>
#include <vector>

namespace kafka::bench {

/// The wall clock as it was at the first call, advanced by the steady clock. So machines can compare it, and it never
/// jumps.
[[nodiscard]] std::int64_t load_time();
[[nodiscard]] std::chrono::steady_clock::time_point steady_time_of(std::int64_t time);

[[nodiscard]] constexpr std::int64_t nanoseconds_of(double seconds) {
  return static_cast<std::int64_t>(seconds * 1e3 + 0.5) * 1'000'000;
}
[[nodiscard]] constexpr double seconds_between(std::int64_t earlier, std::int64_t later) {
  return static_cast<double>(later - earlier) / 1e9;
}

/// The records of a phase, numbered from 0 across all producers. They are evenly spaced, and their times are rounded
/// down to ticks, so that a producer wakes up at most once per tick.
struct pacing {
  static constexpr std::int64_t tick = 1'000'000;
  static constexpr std::int64_t open = std::numeric_limits<std::int64_t>::max();

  std::int64_t start = 0;
  std::int64_t end = open;
  /// Records per second. 0: a record is due when a producer is ready for it.
  double rate = 0;
  /// Records that are overdue are no longer sent.
  bool abandoned = false;
  /// How many producers of each topic take turns with the records.
  std::uint32_t producers = 1;

  /// How many records are due up to this time, inclusive.
  [[nodiscard]] std::uint64_t due_by(std::int64_t time) const noexcept;
  [[nodiscard]] std::int64_t due_time(std::uint64_t record) const noexcept {
    return start + static_cast<std::int64_t>(static_cast<double>(record) * 1000 / rate) * tick;
  }
  /// The first tick after this time, which must not be before the start.
  [[nodiscard]] std::int64_t tick_after(std::int64_t time) const noexcept {
    return start + ((time - start) / tick + 1) * tick;
  }
};

/// The phases of a run, in the order of their times. Thread-safe.
class schedule {
 public:
  struct reading {
    std::int64_t now = 0;
    std::size_t index = 0;
    std::optional<pacing> phase = {};
  };

  void add(const pacing& phase);
  /// Ends the current phase with the next tick, and empties later ones. No record that a reading made due is taken
  /// back. Returns a time at which the next phase may start.
  std::int64_t cut();
  /// Abandons all phases so far.
  void abandon();

  /// The time, and the phase with this index if there is one.
  [[nodiscard]] reading read(std::size_t index) const;
  /// The time, and the last phase that has started.
  [[nodiscard]] reading current() const;
  [[nodiscard]] std::vector<pacing> phases() const;

 private:
  mutable std::mutex mutex_;
  std::vector<pacing> phases_;
};

}  // namespace kafka::bench
