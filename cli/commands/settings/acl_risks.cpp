// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/settings/acl_risks.hpp"

#include <vector>

namespace kafka::cli::settings {
namespace {

/// The resource patterns in `acls` that match every name that `acl` matches.
std::vector<acl_binding> covering_patterns(const acl_map& acls, const acl_binding& acl) {
  std::vector<acl_binding> out;
  const auto look_up = [&](acl_pattern pattern, const std::string& name) {
    const acl_binding lowest{acl.type, name, pattern, "", "", acl_operation::unknown, acl_permission::unknown};
    const auto found = acls.lower_bound(lowest);
    if (found != acls.end() && is_same_resource(found->first, lowest)) out.push_back(lowest);
  };
  look_up(acl_pattern::literal, "*");
  if (acl.pattern == acl_pattern::literal) {
    if (acl.name == "*") return out;
    look_up(acl_pattern::literal, acl.name);
  }
  for (std::size_t size = 1; size <= acl.name.size(); ++size) look_up(acl_pattern::prefixed, acl.name.substr(0, size));
  return out;
}

bool implies(acl_operation allowed, acl_operation needed) {
  using enum acl_operation;
  if (allowed == needed || allowed == all) return true;
  if (needed == describe) return allowed == read || allowed == write || allowed == remove || allowed == alter;
  return needed == describe_configs && allowed == alter_configs;
}

/// Whether one of `acls` allows all that `access` names.
bool is_allowed(const acl_map& acls, const acl_binding& access) {
  for (acl_binding& lowest : covering_patterns(acls, access)) {
    for (const std::string_view principal : {std::string_view(access.principal), std::string_view("User:*")}) {
      lowest.principal = principal;
      for (auto each = acls.lower_bound(lowest); each != acls.end(); ++each) {
        const acl_binding& acl = each->first;
        if (!is_same_resource(acl, lowest) || acl.principal != principal) break;
        if (acl.permission == acl_permission::allow && (acl.host == "*" || acl.host == access.host) &&
            implies(acl.operation, access.operation))
          return true;
      }
    }
  }
  return false;
}

}  // namespace

risk_list risk_of_adding(const acl_binding& acl, const acl_map& before, const acl_map& after, bool may_allow_everyone) {
  risk_list out;
  if (may_allow_everyone && covering_patterns(before, acl).empty() &&
      !is_allowed(after, {acl.type, acl.name, acl.pattern, "User:*", "*", acl_operation::all})) {
    out.push_back({risk_kind::first_acl,
                   "with allow.everyone.if.no.acl.found, the first ACL of a resource locks everyone else out"});
    if (acl.type == acl_resource::cluster) out.push_back({risk_kind::lockout, "administrators can be locked out"});
  }
  if (acl.permission == acl_permission::deny) out.push_back({risk_kind::lockout, "a DENY can lock the principal out"});
  return out;
}

risk_list risk_of_removing(const acl_binding& acl, const acl_map& after, bool may_allow_everyone) {
  risk_list out;
  if (may_allow_everyone && covering_patterns(after, acl).empty())
    out.push_back(
        {risk_kind::last_acl, "with allow.everyone.if.no.acl.found, a resource without ACLs is open to everyone"});
  if (acl.permission == acl_permission::allow && !is_allowed(after, acl))
    out.push_back({risk_kind::lockout, "the principal loses this access"});
  return out;
}

}  // namespace kafka::cli::settings
