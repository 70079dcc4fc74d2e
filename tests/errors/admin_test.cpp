// SPDX-License-Identifier: Apache-2.0
// Each admin call under the fault, and once more after it.
#include "errors/admin_under_fault.hpp"

namespace kafka::test {
namespace {

std::string numbered(const char* name, int attempt) {
  return name + std::to_string(attempt);
}

any_call offsets_of_a_topic(int) {
  return ask::list_offsets({{"t", 0, position::newest()}}, false);
}
any_call a_new_topic(int attempt) {
  return ask::create_topics({{.name = numbered("new", attempt), .partitions = 1, .replication_factor = 1}}, false);
}
any_call a_topic_less(int attempt) {
  return ask::delete_topics({numbered("gone", attempt)});
}
any_call a_group_less(int attempt) {
  return ask::delete_groups({numbered("g", attempt)});
}
any_call offsets_of_a_group(int) {
  return ask::list_group_offsets({{"g1", {}}}, false);
}
any_call other_offsets(int) {
  group_offset one;
  one.partition = {"t", 0};
  one.offset = 3;
  return ask::alter_group_offsets("g1", {one});
}
any_call an_offset_less(int attempt) {
  return ask::delete_group_offsets(numbered("g", attempt), {{"t", 0}});
}

any_call more_partitions(int attempt) {
  return ask::create_partitions({{.topic = "t", .count = 1 + attempt}}, false);
}
any_call fewer_records(int) {
  return ask::delete_records({{{"t", 0}, 0}});
}
any_call another_setting(int attempt) {
  return ask::alter_configs({{{config_resource::kind::topic, "t"}, {{"retention.ms", numbered("1", attempt)}}}}, false);
}

TEST_CASE("admin calls handle every error code in Metadata responses") {
  try_call(api_key::metadata, {4, 13}, [](int) { return ask::list_topics(false); });
  try_call(api_key::metadata, {4, 13}, [](int) { return ask::describe_topics({"t"}); });
  try_call(api_key::metadata, {4, 13}, [](int) { return ask::describe_cluster(); });
  try_call(api_key::metadata, {4, 13}, offsets_of_a_topic);
}
TEST_CASE("admin calls handle every error code in CreateTopics responses") {
  try_call(api_key::create_topics, {2, 7}, a_new_topic, {broker_errc::unknown_topic_or_partition});
}
TEST_CASE("admin calls handle every error code in DeleteTopics responses") {
  try_call(api_key::delete_topics, {1, 6}, a_topic_less, {broker_errc::unknown_topic_or_partition});
}
TEST_CASE("admin calls handle every error code in CreatePartitions responses") {
  try_call(api_key::create_partitions, {0, 3}, more_partitions, {broker_errc::unknown_topic_or_partition});
}
TEST_CASE("admin calls handle every error code in DeleteRecords responses") {
  try_call(api_key::delete_records, {0, 2}, fewer_records);
}
TEST_CASE("admin calls handle every error code in DescribeConfigs responses") {
  try_call(api_key::describe_configs, {1, 4},
           [](int) { return ask::describe_configs({{config_resource::kind::topic, "t"}}); },
           {broker_errc::unknown_topic_or_partition});
}
TEST_CASE("admin calls handle every error code in IncrementalAlterConfigs responses") {
  try_call(api_key::incremental_alter_configs, {0, 1}, another_setting, {broker_errc::unknown_topic_or_partition});
}
TEST_CASE("admin calls handle every error code in ListOffsets responses") {
  try_call(api_key::list_offsets, {1, 11}, offsets_of_a_topic);
}
TEST_CASE("admin calls handle every error code in ListGroups responses") {
  try_call(api_key::list_groups, {0, 5}, [](int) { return ask::list_groups({}); });
}
TEST_CASE("admin calls handle every error code in FindCoordinator responses") {
  try_call(api_key::find_coordinator, {0, 6}, offsets_of_a_group);
  try_call(api_key::find_coordinator, {0, 6}, other_offsets);
}
TEST_CASE("admin calls handle every error code in DescribeGroups responses") {
  try_call(api_key::describe_groups, {0, 6}, [](int) { return ask::describe_groups({"g1"}); });
}
TEST_CASE("admin calls handle every error code in ConsumerGroupDescribe responses") {
  // These two say that the group is a classic one.
  try_call(api_key::consumer_group_describe, {0, 1}, [](int) { return ask::describe_groups({"g1"}); },
           {broker_errc::unsupported_version, broker_errc::group_id_not_found});
}
TEST_CASE("admin calls handle every error code in DeleteGroups responses") {
  try_call(api_key::delete_groups, {0, 2}, a_group_less);
}
TEST_CASE("admin calls handle every error code in OffsetFetch responses") {
  try_call(api_key::offset_fetch, {2, 10}, offsets_of_a_group);
}
TEST_CASE("admin calls handle every error code in OffsetCommit responses") {
  try_call(api_key::offset_commit, {2, 10}, other_offsets, {broker_errc::unknown_topic_or_partition});
}
TEST_CASE("admin calls handle every error code in OffsetDelete responses") {
  try_call(api_key::offset_delete, {0, 0}, an_offset_less);
}

}  // namespace
}  // namespace kafka::test
