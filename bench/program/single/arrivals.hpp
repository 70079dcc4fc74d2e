// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cmath>
#include <cstdint>

namespace kafka::bench {

/// When the records of a steady load are due, and their keys: a Poisson process. The programs in bench/peers draw the
/// same numbers from the same seed.
class arrivals {
 public:
  /// `rate` is in records per second. Times are rounded up to multiples of `tick`, unless that is zero.
  arrivals(double rate, std::chrono::nanoseconds tick, std::uint64_t seed) noexcept
      : mean_gap_(1e9 / rate), tick_(tick.count()), state_(seed) {}

  /// When the next record is due, from the start.
  std::chrono::nanoseconds next_time() noexcept {
    const double uniform = static_cast<double>((draw() >> 11U) + 1) * 0x1p-53;
    exact_ -= std::log(uniform) * mean_gap_;
    const auto time = static_cast<std::int64_t>(exact_);
    return std::chrono::nanoseconds(tick_ == 0 ? time : (time + tick_ - 1) / tick_ * tick_);
  }

  std::uint64_t next_key() noexcept { return draw(); }

 private:
  // SplitMix64, which is short in every language.
  std::uint64_t draw() noexcept {
    std::uint64_t mixed = state_ += 0x9e3779b97f4a7c15U;
    mixed = (mixed ^ (mixed >> 30U)) * 0xbf58476d1ce4e5b9U;
    mixed = (mixed ^ (mixed >> 27U)) * 0x94d049bb133111ebU;
    return mixed ^ (mixed >> 31U);
  }

  double mean_gap_;
  std::int64_t tick_;
  std::uint64_t state_;
  double exact_ = 0;
};

}  // namespace kafka::bench
