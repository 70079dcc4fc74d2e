// SPDX-License-Identifier: Apache-2.0
// Calls about access, brokers, replicas and transactions under every error.
#include "client/admin/salted_change.hpp"
#include "errors/admin_under_fault.hpp"

namespace kafka::test {
namespace {

any_call another_quota(int attempt) {
  return ask::alter_quotas({{{{"user", "u"}}, {{"producer_byte_rate", 1.0 + attempt}}}}, false);
}
any_call another_password(int attempt) {
  client::salted_change one;
  one.change = {"u" + std::to_string(attempt), scram_mechanism::sha_256, secret("p"), 4096};
  one.salt = "salt";
  one.salted_password = secret("hash");
  return client::alter_scram_users({one});
}
any_call the_same_feature(int) {
  return ask::update_features({{"group.version", 1}}, false);
}
any_call the_same_replicas(int) {
  return ask::alter_reassignments({{{"t", 0}, std::vector<std::int32_t>{1}}});
}

TEST_CASE("admin calls handle every error code in responses about quotas") {
  try_call(api_key::describe_client_quotas, {0, 1}, [](int) { return ask::describe_quotas({}); });
  try_call(api_key::alter_client_quotas, {0, 1}, another_quota, {broker_errc::unknown_topic_or_partition});
}
TEST_CASE("admin calls handle every error code in responses about SCRAM users") {
  try_call(api_key::describe_user_scram_credentials, {0, 0}, [](int) { return ask::describe_scram_users({}); });
  try_call(api_key::alter_user_scram_credentials, {0, 0}, another_password, {broker_errc::unknown_topic_or_partition});
}
TEST_CASE("admin calls handle every error code in responses about brokers") {
  // Older versions have no room for an error of the whole request.
  try_call(api_key::describe_log_dirs, {3, 5}, [](int) { return ask::describe_log_dirs({}); });
  try_call(api_key::describe_quorum, {0, 2}, [](int) { return ask::describe_quorum(); });
  try_call(api_key::describe_cluster, {2, 2}, [](int) { return ask::list_fenced_brokers(); });
  try_call(api_key::update_features, {0, 2}, the_same_feature, {broker_errc::unknown_topic_or_partition});
}
TEST_CASE("admin calls handle every error code in responses about replicas") {
  try_call(api_key::elect_leaders, {1, 2}, [](int) { return ask::elect_leaders(election::preferred, {}); });
  try_call(api_key::alter_partition_reassignments, {0, 1}, the_same_replicas,
           {broker_errc::unknown_topic_or_partition});
  try_call(api_key::list_partition_reassignments, {0, 0}, [](int) { return ask::list_reassignments({}); });
}
TEST_CASE("admin calls handle every error code in responses about producers and transactions") {
  try_call(api_key::describe_producers, {0, 0}, [](int) { return ask::describe_producers({{"t", 0}}); });
  try_call(api_key::list_transactions, {0, 2}, [](int) { return ask::list_transactions({}); });
  try_call(api_key::init_producer_id, {0, 5},
           [](int attempt) { return ask::fence_producers({"f" + std::to_string(attempt)}); });
}

}  // namespace
}  // namespace kafka::test
