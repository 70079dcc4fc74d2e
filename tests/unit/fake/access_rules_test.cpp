// SPDX-License-Identifier: Apache-2.0
#include "fake/security/access_rules.hpp"

#include "support/catch.hpp"

namespace kafka::fake {
namespace {

const std::map<std::string, std::string> with_authorizer{{"authorizer.class.name", "StandardAuthorizer"}};

access_rule rule_for(const std::string& topic, acl_operation operation,
                     acl_permission permission = acl_permission::allow, acl_pattern pattern = acl_pattern::literal) {
  return {resource_type::topic, topic, pattern, "User:ANONYMOUS", "*", operation, permission};
}

TEST_CASE("without an authorizer everything is allowed") {
  const access_rules access;
  CHECK_FALSE(access.enabled());
  CHECK(access.allows(anonymous, resource_type::topic, "t", acl_operation::write));
}

TEST_CASE("access to a resource without ACLs is denied unless the broker configuration allows it") {
  CHECK_FALSE(access_rules(with_authorizer).allows(anonymous, resource_type::topic, "t", acl_operation::read));
  auto configs = with_authorizer;
  configs.emplace("allow.everyone.if.no.acl.found", "true");
  access_rules access(configs);
  CHECK(access.allows(anonymous, resource_type::topic, "t", acl_operation::read));
  access.add(rule_for("t", acl_operation::write));
  CHECK_FALSE(access.allows(anonymous, resource_type::topic, "t", acl_operation::read));
  configs.emplace("super.users", "User:admin;User:ANONYMOUS");
  CHECK(access_rules(configs).allows(anonymous, resource_type::cluster, "kafka-cluster", acl_operation::alter));
}

TEST_CASE("write permission implies describe permission, and a deny rule takes precedence") {
  access_rules access(with_authorizer);
  access.add(rule_for("orders-", acl_operation::write, acl_permission::allow, acl_pattern::prefixed));
  CHECK(access.allows(anonymous, resource_type::topic, "orders-1", acl_operation::write));
  CHECK(access.allows(anonymous, resource_type::topic, "orders-1", acl_operation::describe));
  CHECK_FALSE(access.allows(anonymous, resource_type::topic, "orders-1", acl_operation::read));
  CHECK_FALSE(access.allows(anonymous, resource_type::topic, "order", acl_operation::write));
  CHECK_FALSE(access.allows(anonymous, resource_type::group, "orders-1", acl_operation::write));
  access.add(rule_for("orders-2", acl_operation::all, acl_permission::deny));
  CHECK_FALSE(access.allows(anonymous, resource_type::topic, "orders-2", acl_operation::write));
  CHECK(access.remove({.name = "orders-2"}).size() == 1);
  CHECK(access.allows(anonymous, resource_type::topic, "orders-2", acl_operation::write));
}

}  // namespace
}  // namespace kafka::fake
