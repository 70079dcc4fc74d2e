// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string_view>

#include "fake/cluster_state.hpp"
#include "fake/security/login.hpp"

namespace kafka::fake {

[[nodiscard]] inline bool may(const call& one, acl_operation operation, resource_type type, std::string_view name) {
  return one.state().access().allows(one.client().principal(), type, name, operation);
}

[[nodiscard]] inline bool may_use_topic(const call& one, acl_operation operation, std::string_view name) {
  return may(one, operation, resource_type::topic, name);
}

[[nodiscard]] inline bool may_use_transactions(const call& one, acl_operation operation, std::string_view id) {
  return may(one, operation, resource_type::transactional_id, id);
}

/// The resource name of the cluster in access rules.
inline constexpr std::string_view whole_cluster = "kafka-cluster";

/// Why a request about the whole cluster fails: an error that a test has forced, or else a missing permission.
[[nodiscard]] inline broker_errc refusal_of_cluster(const call& one, acl_operation operation) {
  if (one.forced_error() != broker_errc::none) return one.forced_error();
  return may(one, operation, resource_type::cluster, whole_cluster) ? broker_errc::none
                                                                    : broker_errc::cluster_authorization_failed;
}

}  // namespace kafka::fake
