// SPDX-License-Identifier: Apache-2.0
// Admin calls for consumer groups and their offsets.
#include "administering.hpp"

namespace kafka::rdkafka_tests {
namespace {

/// A member of the group `g` that has both partitions.
owned<rd_kafka_t> member_of(const administered& in, const std::string& protocol) {
  auto out = make_client(RD_KAFKA_CONSUMER, conf_for(in.brokers, {{"group.id", "g"},
                                                                  {"group.protocol", protocol},
                                                                  {"client.id", "reader"},
                                                                  {"group.instance.id", "first"},
                                                                  {"enable.auto.commit", "false"},
                                                                  {"auto.offset.reset", "earliest"}}));
  REQUIRE(rd_kafka_subscribe(out.get(), list_of({{0, 0}}).get()) == no_error);
  next_message(out.get());
  return out;
}

void commit_for(const administered& in, const char* group, std::int64_t offset) {
  rd_kafka_AlterConsumerGroupOffsets_t* wanted =
      rd_kafka_AlterConsumerGroupOffsets_new(group, list_of({{0, offset}}).get());
  const auto event = in.result(no_error, rd_kafka_AlterConsumerGroupOffsets, &wanted, 1U, nullptr);
  rd_kafka_AlterConsumerGroupOffsets_destroy_array(&wanted, 1);
  const auto* const result = only_item(rd_kafka_AlterConsumerGroupOffsets_result_groups,
                                       rd_kafka_event_AlterConsumerGroupOffsets_result(event.get()));
  REQUIRE(rd_kafka_group_result_partitions(result)->elems[0].err == no_error);
}

TEST_CASE("DescribeConsumerGroups shows the members of a group and their partitions, with both protocols") {
  const std::string protocol = GENERATE("classic", "consumer");
  const administered in;
  const auto reader = member_of(in, protocol);
  const auto options = in.options(RD_KAFKA_ADMIN_OP_DESCRIBECONSUMERGROUPS);
  REQUIRE(!rd_kafka_AdminOptions_set_include_authorized_operations(options.get(), 1));
  const char* name = "g";
  const auto event = in.result(no_error, rd_kafka_DescribeConsumerGroups, &name, 1U, options.get());
  const auto* const group = only_item(rd_kafka_DescribeConsumerGroups_result_groups,
                                      rd_kafka_event_DescribeConsumerGroups_result(event.get()));
  CHECK(text_or_null(rd_kafka_ConsumerGroupDescription_group_id(group)) == "g");
  CHECK(rd_kafka_ConsumerGroupDescription_error(group) == nullptr);
  CHECK(rd_kafka_ConsumerGroupDescription_is_simple_consumer_group(group) == 0);
  CHECK(text_or_null(rd_kafka_ConsumerGroupDescription_partition_assignor(group)) ==
        (protocol == "classic" ? "range" : "uniform"));
  CHECK(rd_kafka_ConsumerGroupDescription_state(group) == RD_KAFKA_CONSUMER_GROUP_STATE_STABLE);
  CHECK(rd_kafka_ConsumerGroupDescription_type(group) == rd_kafka_consumer_group_type_code(protocol.c_str()));
  CHECK(rd_kafka_Node_port(rd_kafka_ConsumerGroupDescription_coordinator(group)) == in.brokers.port(1));
  CHECK(items_of(rd_kafka_ConsumerGroupDescription_authorized_operations, group).at(0) == RD_KAFKA_ACL_OPERATION_READ);
  REQUIRE(rd_kafka_ConsumerGroupDescription_member_count(group) == 1);
  CHECK(rd_kafka_ConsumerGroupDescription_member(group, 1) == nullptr);

  const auto* const member = rd_kafka_ConsumerGroupDescription_member(group, 0);
  char* const id = rd_kafka_memberid(reader.get());
  CHECK(text_or_null(rd_kafka_MemberDescription_consumer_id(member)) == text_or_null(id));
  rd_kafka_mem_free(reader.get(), id);
  CHECK(text_or_null(rd_kafka_MemberDescription_client_id(member)) == "reader");
  CHECK(text_or_null(rd_kafka_MemberDescription_group_instance_id(member)) == "first");
  CHECK(text_or_null(rd_kafka_MemberDescription_host(member)) == "/127.0.0.1");
  CHECK(rd_kafka_MemberAssignment_partitions(rd_kafka_MemberDescription_assignment(member))->cnt == 2);
  CHECK((rd_kafka_MemberDescription_target_assignment(member) != nullptr) == (protocol == "consumer"));
}

TEST_CASE("ListConsumerGroups lists the groups in the chosen states and of the chosen types") {
  const administered in;
  const auto reader = member_of(in, "consumer");
  commit_for(in, "idle", 1);
  const auto listed = [&](const std::shared_ptr<rd_kafka_AdminOptions_t>& options) {
    const auto event = in.result(no_error, rd_kafka_ListConsumerGroups, options.get());
    const auto* const result = rd_kafka_event_ListConsumerGroups_result(event.get());
    CHECK(items_of(rd_kafka_ListConsumerGroups_result_errors, result).empty());
    const auto* const group = only_item(rd_kafka_ListConsumerGroups_result_valid, result);
    return std::string(rd_kafka_ConsumerGroupListing_group_id(group)) + " " +
           rd_kafka_consumer_group_state_name(rd_kafka_ConsumerGroupListing_state(group)) + " " +
           rd_kafka_consumer_group_type_name(rd_kafka_ConsumerGroupListing_type(group)) +
           (rd_kafka_ConsumerGroupListing_is_simple_consumer_group(group) != 0 ? " simple" : "");
  };
  const rd_kafka_consumer_group_state_t states[] = {rd_kafka_consumer_group_state_code("empty"),
                                                    RD_KAFKA_CONSUMER_GROUP_STATE_EMPTY};
  auto options = in.options(RD_KAFKA_ADMIN_OP_LISTCONSUMERGROUPS);
  CHECK(code_taken(rd_kafka_AdminOptions_set_match_consumer_group_states(options.get(), states, 2)) == invalid_arg);
  REQUIRE(!rd_kafka_AdminOptions_set_match_consumer_group_states(options.get(), states, 1));
  CHECK(listed(options) == "idle Empty Classic simple");

  const rd_kafka_consumer_group_type_t types[] = {RD_KAFKA_CONSUMER_GROUP_TYPE_CONSUMER,
                                                  RD_KAFKA_CONSUMER_GROUP_TYPE_UNKNOWN};
  options = in.options(RD_KAFKA_ADMIN_OP_LISTCONSUMERGROUPS);
  CHECK(code_taken(rd_kafka_AdminOptions_set_match_consumer_group_types(options.get(), types, 2)) == invalid_arg);
  REQUIRE(!rd_kafka_AdminOptions_set_match_consumer_group_types(options.get(), types, 1));
  CHECK(listed(options) == "g Stable Consumer");
}

TEST_CASE("list_groups shows a classic group with the bytes of its members, and no group that does not exist") {
  const administered in;
  const auto reader = member_of(in, "classic");
  const rd_kafka_group_list* all = nullptr;
  REQUIRE(rd_kafka_list_groups(in.client.get(), nullptr, &all, patient_ms) == no_error);
  REQUIRE(all->group_cnt == 1);
  CHECK(text_or_null(all->groups[0].state) == "Stable");
  CHECK(text_or_null(all->groups[0].protocol) == "range");
  REQUIRE(all->groups[0].member_cnt == 1);
  CHECK(all->groups[0].members[0].member_assignment_size > 0);
  rd_kafka_group_list_destroy(all);
  REQUIRE(rd_kafka_list_groups(in.client.get(), "none", &all, patient_ms) == no_error);
  CHECK(all->group_cnt == 0);
  rd_kafka_group_list_destroy(all);
}

TEST_CASE("DeleteGroups deletes an empty group, and reports one with members and one that does not exist") {
  const administered in;
  const auto reader = member_of(in, "classic");
  commit_for(in, "idle", 1);
  rd_kafka_DeleteGroup_t* groups[] = {rd_kafka_DeleteGroup_new("idle"), rd_kafka_DeleteGroup_new("g"),
                                      rd_kafka_DeleteGroup_new("none"), rd_kafka_DeleteGroup_new("g")};
  in.result(invalid_arg, rd_kafka_DeleteGroups, groups, 4U, nullptr);
  const auto event = in.result(no_error, rd_kafka_DeleteGroups, groups, 3U, nullptr);
  rd_kafka_DeleteGroup_destroy_array(groups, 3);
  rd_kafka_DeleteGroup_destroy(groups[3]);
  const auto all = items_of(rd_kafka_DeleteGroups_result_groups, rd_kafka_event_DeleteGroups_result(event.get()));
  REQUIRE(all.size() == 3);
  CHECK(text_or_null(rd_kafka_group_result_name(all[0])) == "idle");
  CHECK(rd_kafka_group_result_error(all[0]) == nullptr);
  CHECK(rd_kafka_error_code(rd_kafka_group_result_error(all[1])) == RD_KAFKA_RESP_ERR_NON_EMPTY_GROUP);
  CHECK(rd_kafka_error_code(rd_kafka_group_result_error(all[2])) == RD_KAFKA_RESP_ERR_GROUP_ID_NOT_FOUND);
  CHECK(!in.brokers.committed_offset("idle", "t", 0));
}

TEST_CASE("the offsets of a group can be altered, listed and deleted") {
  const administered in;
  commit_for(in, "g", 2);
  const auto options = in.options(RD_KAFKA_ADMIN_OP_LISTCONSUMERGROUPOFFSETS);
  REQUIRE(!rd_kafka_AdminOptions_set_require_stable_offsets(options.get(), 1));
  rd_kafka_ListConsumerGroupOffsets_t* query =
      rd_kafka_ListConsumerGroupOffsets_new("g", list_of({{0, 0}, {1, 0}}).get());
  auto event = in.result(no_error, rd_kafka_ListConsumerGroupOffsets, &query, 1U, options.get());
  rd_kafka_ListConsumerGroupOffsets_destroy_array(&query, 1);
  const auto* const offsets = rd_kafka_group_result_partitions(only_item(
      rd_kafka_ListConsumerGroupOffsets_result_groups, rd_kafka_event_ListConsumerGroupOffsets_result(event.get())));
  REQUIRE(offsets->cnt == 2);
  CHECK(offsets->elems[0].offset == 2);
  CHECK(offsets->elems[1].offset == RD_KAFKA_OFFSET_INVALID);

  rd_kafka_DeleteConsumerGroupOffsets_t* order = rd_kafka_DeleteConsumerGroupOffsets_new("g", list_of({{0, 0}}).get());
  event = in.result(no_error, rd_kafka_DeleteConsumerGroupOffsets, &order, 1U, nullptr);
  rd_kafka_DeleteConsumerGroupOffsets_destroy_array(&order, 1);
  const auto* const deleted = only_item(rd_kafka_DeleteConsumerGroupOffsets_result_groups,
                                        rd_kafka_event_DeleteConsumerGroupOffsets_result(event.get()));
  CHECK(rd_kafka_group_result_partitions(deleted)->elems[0].err == no_error);
  CHECK(!in.brokers.committed_offset("g", "t", 0));
}

TEST_CASE("a group offsets call fails as a whole for a negative offset or a group error") {
  const administered in({.broker_configs = {{"authorizer.class.name", "any"}}});
  rd_kafka_AlterConsumerGroupOffsets_t* wanted = rd_kafka_AlterConsumerGroupOffsets_new("g", list_of({{0, -1}}).get());
  in.result(invalid_arg, rd_kafka_AlterConsumerGroupOffsets, &wanted, 1U, nullptr);
  rd_kafka_AlterConsumerGroupOffsets_destroy(wanted);
  rd_kafka_ListConsumerGroupOffsets_t* query = rd_kafka_ListConsumerGroupOffsets_new("g", nullptr);
  in.result(RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED, rd_kafka_ListConsumerGroupOffsets, &query, 1U, nullptr);
  rd_kafka_ListConsumerGroupOffsets_destroy(query);
  rd_kafka_DeleteConsumerGroupOffsets_t* order = rd_kafka_DeleteConsumerGroupOffsets_new("g", list_of({{0, 0}}).get());
  in.result(RD_KAFKA_RESP_ERR_GROUP_AUTHORIZATION_FAILED, rd_kafka_DeleteConsumerGroupOffsets, &order, 1U, nullptr);
  rd_kafka_DeleteConsumerGroupOffsets_destroy(order);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
