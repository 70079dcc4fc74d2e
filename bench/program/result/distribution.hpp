// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <optional>

namespace kafka::bench {

/// A histogram of durations in nanoseconds that stores only the buckets in use. Merging loses nothing.
struct distribution {
  /// The number of values by the highest value of their bucket.
  std::map<std::uint64_t, std::uint64_t> buckets = {};
  std::uint64_t count = 0;
  /// Exact.
  std::uint64_t max = 0;

  /// Uses the buckets of `histogram`.
  void add(std::uint64_t nanoseconds, std::uint64_t times = 1);
  void merge(const distribution& other);
  /// The same values in fewer buckets, each at most a sixteenth as wide as its values.
  [[nodiscard]] distribution coarse() const;

  /// The time that a share (0 to 1) of `expected` values did not exceed. Values that were expected but never added
  /// count as infinite. Returns nothing if the percentile is among them, or if there are no values.
  [[nodiscard]] std::optional<double> seconds_at(double share, std::uint64_t expected = 0) const;

  friend bool operator==(const distribution&, const distribution&) = default;
};

}  // namespace kafka::bench
