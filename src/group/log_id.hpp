// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include <kafka/types.hpp>

namespace kafka::group {

/// Identifies the cluster and the topic to which an offset or an assignment refers. A topic's name is not enough,
/// because the topic may be recreated or the cluster replaced.
struct log_id {
  /// How often the client has found its cluster replaced by another one; see cluster_view::cluster_number.
  std::uint64_t cluster = 0;
  /// The topic id. Zero: unknown, which matches any topic of that name.
  uuid topic = {};
};

/// Whether both topic ids are known and differ, as after a topic was recreated under the same name.
[[nodiscard]] inline bool differ(const uuid& one, const uuid& other) noexcept {
  return !one.is_zero() && !other.is_zero() && one != other;
}

/// Whether these are different logs, so that an offset from one must not be used to fetch, seek or commit in the other.
[[nodiscard]] inline bool differ(const log_id& one, const log_id& other) noexcept {
  return one.cluster != other.cluster || differ(one.topic, other.topic);
}

}  // namespace kafka::group
