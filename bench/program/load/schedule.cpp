// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/schedule.hpp"

#include <algorithm>
#include <cmath>

namespace kafka::bench {
namespace {

std::chrono::nanoseconds wall_ahead_of_steady() {
  static const std::chrono::nanoseconds difference =
      std::chrono::system_clock::now().time_since_epoch() - std::chrono::steady_clock::now().time_since_epoch();
  return difference;
}

}  // namespace

std::int64_t load_time() {
  const std::chrono::nanoseconds ahead = wall_ahead_of_steady();
  return (std::chrono::steady_clock::now().time_since_epoch() + ahead).count();
}

std::chrono::steady_clock::time_point steady_time_of(std::int64_t time) {
  return std::chrono::steady_clock::time_point(std::chrono::nanoseconds(time) - wall_ahead_of_steady());
}

std::uint64_t pacing::due_by(std::int64_t time) const noexcept {
  if (time < start) return 0;
  const std::int64_t until = time >= end ? end : std::min(tick_after(time), end);
  // A product that should be whole may be slightly more.
  return static_cast<std::uint64_t>(std::ceil(seconds_between(start, until) * rate * (1 - 1e-14)));
}

void schedule::add(const pacing& phase) {
  const std::lock_guard lock(mutex_);
  phases_.push_back(phase);
}

std::int64_t schedule::cut() {
  const std::lock_guard lock(mutex_);
  const std::int64_t now = load_time();
  std::int64_t next = now;
  for (pacing& each : phases_) {
    each.end = each.start > now ? each.start : std::min(each.end, each.tick_after(now));
    next = std::max(next, each.end);
  }
  return next;
}

void schedule::abandon() {
  const std::lock_guard lock(mutex_);
  for (pacing& each : phases_) each.abandoned = true;
}

schedule::reading schedule::read(std::size_t index) const {
  const std::lock_guard lock(mutex_);
  reading found{.now = load_time(), .index = index};
  if (index < phases_.size()) found.phase = phases_[index];
  return found;
}

schedule::reading schedule::current() const {
  const std::lock_guard lock(mutex_);
  const std::int64_t now = load_time();
  for (std::size_t index = phases_.size(); index-- != 0;) {
    const pacing& each = phases_[index];
    if (each.start <= now && each.start != each.end) return {now, index, each};
  }
  return {.now = now};
}

std::vector<pacing> schedule::phases() const {
  const std::lock_guard lock(mutex_);
  return phases_;
}

}  // namespace kafka::bench
