// SPDX-License-Identifier: Apache-2.0
// Grants a user read access to a topic and to groups with a given prefix, sets a quota, and lists the results.
#include <iostream>
#include <kafka/admin.hpp>
#include <kafka/fake_cluster.hpp>

int main() try {
  kafka::fake_cluster cluster(
      {.broker_configs = {{"authorizer.class.name", "any"}, {"super.users", "User:ANONYMOUS"}}});
  kafka::admin admin({.bootstrap_servers = cluster.bootstrap_servers(), .log = kafka::log_to_stderr});

  const std::vector<kafka::acl_binding> rules{
      {.name = "orders", .principal = "User:billing", .operation = kafka::acl_operation::read},
      {.type = kafka::acl_resource::group,
       .name = "billing-",
       .pattern = kafka::acl_pattern::prefixed,
       .principal = "User:billing",
       .operation = kafka::acl_operation::read},
  };
  for (const kafka::acl_result& one : admin.create_acls(rules)) {
    if (one.failure) std::cerr << to_string(one.rule) << ": " << one.failure.what() << '\n';
  }
  const kafka::quota_alteration limit{{{"user", "billing"}}, {{"consumer_byte_rate", 10e6}}};
  for (const kafka::quota_result& one : admin.alter_quotas({limit})) {
    if (one.failure) std::cerr << one.failure.what() << '\n';
  }

  for (const kafka::acl_binding& rule : admin.describe_acls({.principal = "User:billing"}))
    std::cout << to_string(rule) << '\n';
  for (const kafka::quota_description& quota : admin.describe_quotas()) {
    for (const auto& [key, value] : quota.values)
      std::cout << kafka::to_string(quota.entity) << ": " << key << '=' << value << '\n';
  }
  return 0;
} catch (const kafka::error& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
