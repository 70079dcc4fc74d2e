// SPDX-License-Identifier: Apache-2.0
// How a change of ACLs can lock someone out or open a resource. The result is empty if it cannot. `before` and `after`
// are all ACLs of the cluster, without and with all changes.
#pragma once

#include "cli/commands/settings/resources.hpp"

namespace kafka::cli::settings {

[[nodiscard]] risk_list risk_of_adding(const acl_binding& acl, const acl_map& before, const acl_map& after,
                                       bool may_allow_everyone);
[[nodiscard]] risk_list risk_of_removing(const acl_binding& acl, const acl_map& after, bool may_allow_everyone);

[[nodiscard]] inline bool is_same_resource(const acl_binding& left, const acl_binding& right) {
  return left.type == right.type && left.pattern == right.pattern && left.name == right.name;
}

}  // namespace kafka::cli::settings
