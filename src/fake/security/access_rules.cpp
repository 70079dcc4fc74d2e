// SPDX-License-Identifier: Apache-2.0
#include "fake/security/access_rules.hpp"

#include <algorithm>

namespace kafka::fake {

namespace {

constexpr std::string_view anybody = "User:*";
constexpr std::string_view anything = "*";

bool covers(const access_rule& rule, std::string_view name) {
  if (rule.pattern == acl_pattern::prefixed) return name.starts_with(rule.name);
  return rule.name == name || rule.name == anything;
}

/// Whether permission for `operation` includes `wanted`.
bool implies(acl_operation operation, acl_operation wanted) {
  using enum acl_operation;
  if (operation == wanted || operation == all) return true;
  if (wanted == describe) return operation == read || operation == write || operation == remove || operation == alter;
  return wanted == describe_configs && operation == alter_configs;
}

}  // namespace

bool access_filter::matches(const access_rule& rule) const {
  const auto same = [](const auto& wanted, const auto& value) { return !wanted || *wanted == value; };
  const bool right_name = pattern == acl_pattern::match
                              ? !name || covers(rule, *name)
                              : same(name, rule.name) && (pattern == acl_pattern::any || pattern == rule.pattern);
  return right_name && (type == resource_type::any || type == rule.type) && same(principal, rule.principal) &&
         same(host, rule.host) && (operation == acl_operation::any || operation == rule.operation) &&
         (permission == acl_permission::any || permission == rule.permission);
}

access_rules::access_rules(const std::map<std::string, std::string>& configs) {
  const auto text = [&](const char* name) {
    const auto found = configs.find(name);
    return found == configs.end() ? std::string() : found->second;
  };
  enabled_ = !text("authorizer.class.name").empty();
  allows_by_default_ = text("allow.everyone.if.no.acl.found") == "true";
  super_users_ = ';' + text("super.users") + ';';
}

bool access_rules::allows(std::string_view principal, resource_type type, std::string_view name,
                          acl_operation operation) const {
  if (!enabled_ || super_users_.find(';' + std::string(principal) + ';') != std::string::npos) return true;
  bool any_rule = false;
  bool allowed = false;
  for (const access_rule& rule : rules_) {
    if (rule.type != type || !covers(rule, name)) continue;
    any_rule = true;
    const bool is_meant = (rule.principal == principal || rule.principal == anybody) &&
                          (rule.host == anything || rule.host == "127.0.0.1");
    if (!is_meant) continue;
    if (rule.permission == acl_permission::deny) {
      if (rule.operation == operation || rule.operation == acl_operation::all) return false;
    } else if (implies(rule.operation, operation)) {
      allowed = true;
    }
  }
  return allowed || (!any_rule && allows_by_default_);
}

bool access_rules::allows_any(std::string_view principal, resource_type type, acl_operation operation) const {
  const auto allows_its_name = [&](const access_rule& rule) { return allows(principal, type, rule.name, operation); };
  return allows(principal, type, {}, operation) || std::ranges::any_of(rules_, allows_its_name);
}

void access_rules::add(access_rule rule) {
  if (std::find(rules_.begin(), rules_.end(), rule) == rules_.end()) rules_.push_back(std::move(rule));
}

std::vector<access_rule> access_rules::remove(const access_filter& filter) {
  std::vector<access_rule> out;
  std::erase_if(rules_, [&](access_rule& rule) {
    if (!filter.matches(rule)) return false;
    out.push_back(std::move(rule));
    return true;
  });
  return out;
}

}  // namespace kafka::fake
