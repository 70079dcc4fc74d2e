// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <cstddef>
#include <cstdint>

namespace kafka::cli {

/// Counts durations or sizes. A bucket is at most 2 / 2^ExactBits as wide as its values, so a percentile is at
/// most that much too high. The maximum is exact. `add` neither allocates nor divides.
template <unsigned ExactBits>
class basic_histogram {
 public:
  void add(std::int64_t measured) noexcept {
    const auto value = static_cast<std::uint64_t>(std::max<std::int64_t>(measured, 0));
    ++counts_[bucket_of(value)];
    ++count_;
    max_ = std::max(max_, value);
  }

  [[nodiscard]] std::uint64_t count() const noexcept { return count_; }
  [[nodiscard]] std::uint64_t max() const noexcept { return max_; }

  /// The smallest value that a share of all values (0 to 1) does not exceed, rounded up to the end of its bucket. 0 if
  /// nothing was added.
  [[nodiscard]] std::uint64_t percentile(double share) const noexcept {
    const auto wanted = static_cast<std::uint64_t>(std::ceil(share * static_cast<double>(count_)));
    std::uint64_t seen = 0;
    for (std::size_t bucket = 0; bucket < counts_.size(); ++bucket) {
      seen += counts_[bucket];
      if (seen >= wanted && seen != 0) return std::min(end_of(bucket), max_);
    }
    return max_;
  }

  /// Calls `visit(highest, count)` for each bucket in use, in ascending order. `highest` is at most the maximum.
  template <class Visit>
  void for_each(const Visit& visit) const {
    for (std::size_t bucket = 0; bucket < counts_.size(); ++bucket) {
      if (counts_[bucket] != 0) visit(std::min(end_of(bucket), max_), counts_[bucket]);
    }
  }

 private:
  // Each value below 2 * half has its own bucket. Above that, each power of two has `half` buckets.
  static constexpr unsigned exact_bits = ExactBits;
  static constexpr unsigned half = 1U << (exact_bits - 1);

  static constexpr std::size_t bucket_of(std::uint64_t value) noexcept {
    const auto bits = static_cast<unsigned>(std::bit_width(value));
    if (bits <= exact_bits) return static_cast<std::size_t>(value);
    const unsigned shift = bits - exact_bits;
    return half * shift + static_cast<std::size_t>(value >> shift);
  }
  static constexpr std::uint64_t end_of(std::size_t bucket) noexcept {
    if (bucket < 2 * half) return bucket;
    const std::size_t shift = bucket / half - 1;
    return (std::uint64_t{half + bucket % half + 1} << shift) - 1;
  }

  std::array<std::uint64_t, 2 * half + half * (63 - exact_bits)> counts_{};
  std::uint64_t count_ = 0;
  std::uint64_t max_ = 0;
};

}  // namespace kafka::cli
