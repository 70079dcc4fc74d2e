// SPDX-License-Identifier: Apache-2.0
// The names of the built-in assignors. Settings are validated against these names and not against the assignors
// themselves, because the library asio_kafka::producer does not contain the assignors.
#pragma once

#include <cstdint>
#include <string_view>

namespace kafka::group {

enum class assignor_kind : std::uint8_t { unknown, range, round_robin, sticky, cooperative_sticky };

/// Accepts an assignor's name in the group protocol, such as `range`, or the full name of its Java class.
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
