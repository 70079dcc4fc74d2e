// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include <kafka/types.hpp>

namespace kafka::group {

/// The log in which an offset or an assignment of a partition has a meaning.
struct log_id {
  /// See cluster_view::cluster_number.
  std::uint64_t cluster = 0;
  /// Zero: whichever topic has the name.
  uuid topic = {};
};

/// Whether these are the ids of two topics that had the same name.
[[nodiscard]] inline bool differ(const uuid& one, const uuid& other) noexcept {
  return !one.is_zero() && !other.is_zero() && one != other;
}

/// Whether what belongs to one log must not be fetched, sought or committed in the other.
[[nodiscard]] inline bool differ(const log_id& one, const log_id& other) noexcept {
  return one.cluster != other.cluster || differ(one.topic, other.topic);
}

}  // namespace kafka::group
