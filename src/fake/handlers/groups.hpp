// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string_view>

#include "fake/cluster_state.hpp"
#include "fake/handlers/access.hpp"

namespace kafka::fake {

/// Why the node refuses a request before it looks at the group; `none` if it does not.
[[nodiscard]] inline broker_errc refusal_of_group(const call& one, std::string_view group,
                                                  acl_operation operation = acl_operation::read) {
  if (one.forced_error() != broker_errc::none) return one.forced_error();
  if (!may(one, operation, resource_type::group, group)) return broker_errc::group_authorization_failed;
  one.state().groups().expire_offsets(group, one.now());
  return one.state().groups().check_node(group, one.node(), one.now());
}

/// The same for requests about share groups.
[[nodiscard]] inline broker_errc refusal_of_share_group(const call& one, std::string_view group,
                                                        acl_operation operation) {
  if (one.state().shares().version() < 1) return broker_errc::unsupported_version;
  return group.empty() ? broker_errc::invalid_group_id : refusal_of_group(one, group, operation);
}

/// The same for requests that only groups of consumers can answer. `code`: what a share group of this name causes.
[[nodiscard]] inline broker_errc refusal_of_consumer_group(const call& one, std::string_view group,
                                                           acl_operation operation = acl_operation::read,
                                                           broker_errc code = broker_errc::group_id_not_found) {
  const broker_errc refused = refusal_of_group(one, group, operation);
  return refused == broker_errc::none && one.state().shares().find(group) ? code : refused;
}

[[nodiscard]] constexpr std::int16_t number_of(broker_errc code) noexcept {
  return static_cast<std::int16_t>(code);
}

/// The host that the coordinator reports for each member. The cluster does not know real addresses.
inline constexpr std::string_view client_host = "/127.0.0.1";

}  // namespace kafka::fake
