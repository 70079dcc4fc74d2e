// SPDX-License-Identifier: Apache-2.0
#include "bench/program/result/distribution.hpp"

#include <algorithm>
#include <bit>
#include <cmath>

namespace kafka::bench {
namespace {

/// The highest value with the same leading bits.
std::uint64_t bucket_end(std::uint64_t value, int exact_bits) {
  const int dropped = std::max(static_cast<int>(std::bit_width(value)) - exact_bits, 0);
  return value | ((std::uint64_t{1} << dropped) - 1);
}

}  // namespace

void distribution::add(std::uint64_t nanoseconds, std::uint64_t times) {
  buckets[bucket_end(nanoseconds, 8)] += times;
  count += times;
  max = std::max(max, nanoseconds);
}

void distribution::merge(const distribution& other) {
  for (const auto& [end, times] : other.buckets) buckets[end] += times;
  count += other.count;
  max = std::max(max, other.max);
}

distribution distribution::coarse() const {
  distribution fewer{.count = count, .max = max};
  for (const auto& [end, times] : buckets) fewer.buckets[bucket_end(end, 5)] += times;
  return fewer;
}

std::optional<double> distribution::seconds_at(double share, std::uint64_t expected) const {
  const std::uint64_t all = std::max(count, expected);
  // 0.99 * 100 is slightly more than 99.
  const double rank = std::ceil(share * static_cast<double>(all) * (1 - 1e-15));
  std::uint64_t seen = 0;
  for (const auto& [end, times] : buckets) {
    seen += times;
    if (static_cast<double>(seen) >= rank) return static_cast<double>(std::min(end, max)) / 1e9;
  }
  return std::nullopt;
}

}  // namespace kafka::bench
