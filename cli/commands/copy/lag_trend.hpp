// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>

namespace kafka::cli::copying {

/// Detects a copy that cannot keep up with its source, and ignores short bursts of records. Does no IO.
class lag_trend {
 public:
  using time_point = std::chrono::steady_clock::time_point;
  static constexpr std::chrono::seconds step{5};
  static constexpr std::chrono::seconds quiet_time{60};

  /// `end` is the sum of the source's end offsets. Takes at most one sample per `step`. Returns true if the lag has
  /// grown in three consecutive samples, each time by more than a tenth of the new offsets. After that, returns false
  /// for `quiet_time`.
  [[nodiscard]] bool grows(std::int64_t lag, std::int64_t end, time_point now) noexcept {
    if (last_ && now < last_->at + step) return false;
    rises_ = last_ && lag - last_->lag > std::max<std::int64_t>((end - last_->end) / 10, 0) ? rises_ + 1 : 0;
    last_ = sample{lag, end, now};
    if (rises_ < 3 || now < quiet_until_) return false;
    quiet_until_ = now + quiet_time;
    return true;
  }

 private:
  struct sample {
    std::int64_t lag;
    std::int64_t end;
    time_point at;
  };
  std::optional<sample> last_;
  int rises_ = 0;
  time_point quiet_until_ = time_point::min();
};

}  // namespace kafka::cli::copying
