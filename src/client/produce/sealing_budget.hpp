// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "base/time.hpp"
#include "client/produce/produce_rules.hpp"

namespace kafka::client {

/// Decides which batches a producer with workers still compresses on the thread that closes them. A batch qualifies if
/// compressing it takes little longer than handing it to a worker, as long as the estimated time for such batches stays
/// within a quarter of each `period`; take() describes an exception, and take_beside_backlog() has another quarter.
/// Does no IO and reads no clock.
class sealing_budget {
 public:
  /// Whether the calling thread should compress the batch itself. `is_only`: the producer has no other batch. The
  /// sender then probably waits for this batch, so a worker would not run in parallel with anything, and the limit per
  /// `period` does not apply.
  [[nodiscard]] bool take(const topic_settings& how, std::size_t bytes, bool is_only, steady_time now) noexcept {
    const std::chrono::nanoseconds cost = cost_of(how, bytes);
    if (cost > batch_cost_max) return false;
    if (is_only) return true;
    advance(now);
    spent_ += cost;
    return spent_ <= period / 4;
  }

  /// Like take(), for the strand while all workers are busy with full batches. A batch would then wait until a worker
  /// has finished one of them, so the strand also compresses somewhat larger batches itself.
  [[nodiscard]] bool take_beside_backlog(const topic_settings& how, std::size_t bytes, steady_time now) noexcept {
    advance(now);
    const std::chrono::nanoseconds spent = spent_beside_backlog_ + cost_of(how, bytes);
    if (spent > period / 4) return false;
    spent_beside_backlog_ = spent;
    return true;
  }

 private:
  static constexpr std::chrono::microseconds setup_cost{5};
  static constexpr std::chrono::microseconds batch_cost_max{200};
  static constexpr std::chrono::microseconds period{10'000};

  /// Rough compression times for text on a slow processor. They are not measured at run time, because a measurement
  /// would include the time for which the thread was preempted.
  [[nodiscard]] static std::chrono::nanoseconds cost_per_byte(const topic_settings& how) noexcept {
    using std::chrono::nanoseconds;
    const std::int32_t level = how.compression_level.value_or(0);
    if (how.compression == compression::gzip) return nanoseconds(30);
    if (how.compression == compression::zstd) return nanoseconds(level > 3 ? level * level : 7);
    return nanoseconds(how.compression == compression::lz4 && level > 2 ? 30 : 2);
  }

  [[nodiscard]] static std::chrono::nanoseconds cost_of(const topic_settings& how, std::size_t bytes) noexcept {
    return setup_cost + cost_per_byte(how) * static_cast<std::int64_t>(bytes);
  }

  void advance(steady_time now) noexcept {
    if (now < period_end_) return;
    period_end_ = now + period;
    spent_ = spent_beside_backlog_ = {};
  }

  steady_time period_end_{};
  std::chrono::nanoseconds spent_{};
  std::chrono::nanoseconds spent_beside_backlog_{};
};

}  // namespace kafka::client
