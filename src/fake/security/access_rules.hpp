// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/access_admin.hpp>

namespace kafka::fake {

using kafka::acl_operation;
using kafka::acl_pattern;
using kafka::acl_permission;
using resource_type = acl_resource;

/// One access control list entry, as brokers keep it.
struct access_rule {
  resource_type type{};
  std::string name;
  acl_pattern pattern = acl_pattern::literal;
  std::string principal;
  std::string host;
  acl_operation operation{};
  acl_permission permission{};

  friend bool operator==(const access_rule&, const access_rule&) = default;
};

/// Selects rules. Null and `any` match everything.
struct access_filter {
  resource_type type = resource_type::any;
  std::optional<std::string> name{};
  acl_pattern pattern = acl_pattern::any;
  std::optional<std::string> principal{};
  std::optional<std::string> host{};
  acl_operation operation = acl_operation::any;
  acl_permission permission = acl_permission::any;

  [[nodiscard]] bool matches(const access_rule& rule) const;
};

/// The principal of clients with neither a login nor a certificate.
inline constexpr std::string_view anonymous = "User:ANONYMOUS";

/// The ACLs of a cluster. Evaluates them as Kafka's StandardAuthorizer does.
class access_rules {
 public:
  access_rules() = default;
  /// From the brokers' configuration: authorizer.class.name, allow.everyone.if.no.acl.found, super.users.
  explicit access_rules(const std::map<std::string, std::string>& configs);

  /// Without an authorizer everything is allowed, and rules are refused.
  [[nodiscard]] bool enabled() const noexcept { return enabled_; }
  [[nodiscard]] bool allows(std::string_view principal, resource_type type, std::string_view name,
                            acl_operation operation) const;
  /// Whether that holds for at least one resource of the type.
  [[nodiscard]] bool allows_any(std::string_view principal, resource_type type, acl_operation operation) const;

  void add(access_rule rule);
  [[nodiscard]] const std::vector<access_rule>& all() const noexcept { return rules_; }
  /// Returns the removed rules.
  std::vector<access_rule> remove(const access_filter& filter);

 private:
  bool enabled_ = false;
  bool allows_by_default_ = false;
  /// The names, with a semicolon before and after each.
  std::string super_users_;
  std::vector<access_rule> rules_;
};

}  // namespace kafka::fake
