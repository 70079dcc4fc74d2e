// SPDX-License-Identifier: Apache-2.0
// The names of the built-in assignors. Settings are validated with this, because asio_kafka::producer has no assignors.
#pragma once

#include <cstdint>
#include <string_view>

namespace kafka::group {

enum class assignor_kind : std::uint8_t { unknown, range, round_robin, sticky, cooperative_sticky };

/// Accepts the names of the protocol and those of Java's classes.
constexpr assignor_kind assignor_kind_of(std::string_view name) {
  constexpr std::string_view java_package = "org.apache.kafka.clients.consumer.";
  const bool is_class = name.starts_with(java_package);
  if (is_class) name.remove_prefix(java_package.size());
  if (name == (is_class ? "RangeAssignor" : "range")) return assignor_kind::range;
  if (name == (is_class ? "RoundRobinAssignor" : "roundrobin")) return assignor_kind::round_robin;
  if (name == (is_class ? "StickyAssignor" : "sticky")) return assignor_kind::sticky;
  if (name == (is_class ? "CooperativeStickyAssignor" : "cooperative-sticky")) return assignor_kind::cooperative_sticky;
  return assignor_kind::unknown;
}

}  // namespace kafka::group
