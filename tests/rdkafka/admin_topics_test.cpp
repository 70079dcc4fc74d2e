// SPDX-License-Identifier: Apache-2.0
// Admin calls for topics, their records and their settings.
#include <map>

#include "administering.hpp"

namespace kafka::rdkafka_tests {
namespace {

TEST_CASE("CreateTopics creates topics with settings and replicas, and reports each in the order of the call") {
  const administered in({.nodes = 3});
  rd_kafka_NewTopic_t* topics[] = {rd_kafka_NewTopic_new("z", 1, -1, nullptr, 0),
                                   rd_kafka_NewTopic_new("t", 1, 1, nullptr, 0),
                                   rd_kafka_NewTopic_new("", 1, 1, nullptr, 0)};
  std::int32_t replicas[] = {3, 1};
  CHECK(rd_kafka_NewTopic_set_replica_assignment(topics[0], 1, replicas, 2, nullptr, 0) == invalid_arg);
  CHECK(rd_kafka_NewTopic_set_replica_assignment(topics[1], 0, replicas, 2, nullptr, 0) == invalid_arg);
  CHECK(rd_kafka_NewTopic_set_replica_assignment(topics[0], 0, replicas, 2, nullptr, 0) == no_error);
  CHECK(rd_kafka_NewTopic_set_config(topics[0], "cleanup.policy", "compact") == no_error);
  CHECK(rd_kafka_NewTopic_set_config(topics[0], nullptr, "compact") == invalid_arg);
  const auto event = in.result(no_error, rd_kafka_CreateTopics, topics, 3U, nullptr);
  rd_kafka_NewTopic_destroy_array(topics, 3);

  CHECK(rd_kafka_event_DeleteTopics_result(event.get()) == nullptr);
  const auto all = items_of(rd_kafka_CreateTopics_result_topics, rd_kafka_event_CreateTopics_result(event.get()));
  REQUIRE(all.size() == 3);
  CHECK(text_or_null(rd_kafka_topic_result_name(all[0])) == "z");
  CHECK(rd_kafka_topic_result_error(all[0]) == no_error);
  CHECK(rd_kafka_topic_result_error_string(all[0]) == nullptr);
  CHECK(rd_kafka_topic_result_error(all[1]) == RD_KAFKA_RESP_ERR_TOPIC_ALREADY_EXISTS);
  CHECK_THAT(text_or_null(rd_kafka_topic_result_error_string(all[1])), Catch::Matchers::Contains("already exists"));
  CHECK(rd_kafka_topic_result_error(all[2]) == RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION);
  CHECK(in.brokers.leader("z", 0) == 3);
}

TEST_CASE("an admin call with validate_only changes nothing, and its event has the opaque of the options") {
  const administered in;
  int mark = 0;
  const auto options = in.options(RD_KAFKA_ADMIN_OP_CREATETOPICS);
  REQUIRE(rd_kafka_AdminOptions_set_validate_only(options.get(), 1, nullptr, 0) == no_error);
  REQUIRE(rd_kafka_AdminOptions_set_operation_timeout(options.get(), patient_ms, nullptr, 0) == no_error);
  rd_kafka_AdminOptions_set_opaque(options.get(), &mark);
  rd_kafka_NewTopic_t* topic = rd_kafka_NewTopic_new("z", 1, 1, nullptr, 0);
  const auto event = in.result(no_error, rd_kafka_CreateTopics, &topic, 1U, options.get());
  rd_kafka_NewTopic_destroy(topic);
  CHECK(rd_kafka_event_opaque(event.get()) == &mark);
  CHECK(rd_kafka_topic_result_error(only_item(rd_kafka_CreateTopics_result_topics, event.get())) == no_error);
  CHECK(!in.brokers.topic_id("z"));
}

TEST_CASE("admin options reject values out of range, and options of other calls") {
  const administered in;
  const auto any = in.options(RD_KAFKA_ADMIN_OP_ANY);
  CHECK(rd_kafka_AdminOptions_new(in.client.get(), RD_KAFKA_ADMIN_OP__CNT) == nullptr);
  CHECK(rd_kafka_AdminOptions_set_request_timeout(any.get(), 3'600'001, nullptr, 0) == invalid_arg);
  CHECK(rd_kafka_AdminOptions_set_operation_timeout(any.get(), -2, nullptr, 0) == invalid_arg);
  CHECK(rd_kafka_AdminOptions_set_broker(any.get(), -1, nullptr, 0) == invalid_arg);
  const auto other = in.options(RD_KAFKA_ADMIN_OP_DESCRIBEACLS);
  CHECK(rd_kafka_AdminOptions_set_operation_timeout(other.get(), 1, nullptr, 0) == invalid_arg);
  CHECK(rd_kafka_AdminOptions_set_validate_only(other.get(), 1, nullptr, 0) == invalid_arg);
  CHECK(code_taken(rd_kafka_AdminOptions_set_require_stable_offsets(other.get(), 1)) == invalid_arg);
  CHECK(code_taken(rd_kafka_AdminOptions_set_include_authorized_operations(other.get(), 1)) == invalid_arg);
  CHECK(code_taken(rd_kafka_AdminOptions_set_isolation_level(other.get(), RD_KAFKA_ISOLATION_LEVEL_READ_COMMITTED)) ==
        invalid_arg);
  CHECK(rd_kafka_NewTopic_new("z", -2, 1, nullptr, 0) == nullptr);
  CHECK(rd_kafka_NewPartitions_new("z", 0, nullptr, 0) == nullptr);
  CHECK(rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, "") == nullptr);
}

TEST_CASE("an admin call without items fails as a whole") {
  const administered in;
  in.result(invalid_arg, rd_kafka_CreateTopics, nullptr, 0U, nullptr);
  in.result(invalid_arg, rd_kafka_DeleteTopics, nullptr, 0U, nullptr);
  in.result(invalid_arg, rd_kafka_CreatePartitions, nullptr, 0U, nullptr);
  in.result(invalid_arg, rd_kafka_DeleteRecords, nullptr, 0U, nullptr);
  in.result(invalid_arg, rd_kafka_DescribeConfigs, nullptr, 0U, nullptr);
  in.result(invalid_arg, rd_kafka_AlterConfigs, nullptr, 0U, nullptr);
  in.result(invalid_arg, rd_kafka_IncrementalAlterConfigs, nullptr, 0U, nullptr);
  in.result(invalid_arg, rd_kafka_CreateAcls, nullptr, 0U, nullptr);
  in.result(invalid_arg, rd_kafka_DeleteAcls, nullptr, 0U, nullptr);
  in.result(invalid_arg, rd_kafka_DeleteGroups, nullptr, 0U, nullptr);
  in.result(invalid_arg, rd_kafka_DescribeConsumerGroups, nullptr, 0U, nullptr);
  in.result(invalid_arg, rd_kafka_AlterUserScramCredentials, nullptr, 0U, nullptr);
}

TEST_CASE("an admin call that reaches no broker fails after its request timeout") {
  administered in;
  in.brokers.stop_node(1);
  const auto options = in.options(RD_KAFKA_ADMIN_OP_ANY);
  REQUIRE(rd_kafka_AdminOptions_set_request_timeout(options.get(), 50, nullptr, 0) == no_error);
  rd_kafka_DeleteTopic_t* topic = rd_kafka_DeleteTopic_new("z");
  in.result(RD_KAFKA_RESP_ERR__TIMED_OUT, rd_kafka_DeleteTopics, &topic, 1U, options.get());
  rd_kafka_DeleteTopic_destroy(topic);
}

TEST_CASE("DeleteTopics deletes a topic, and reports one that does not exist") {
  const administered in;
  rd_kafka_DeleteTopic_t* topics[] = {rd_kafka_DeleteTopic_new("t"), rd_kafka_DeleteTopic_new("none"),
                                      rd_kafka_DeleteTopic_new("")};
  const auto event = in.result(no_error, rd_kafka_DeleteTopics, topics, 3U, nullptr);
  rd_kafka_DeleteTopic_destroy_array(topics, 3);
  const auto all = items_of(rd_kafka_DeleteTopics_result_topics, rd_kafka_event_DeleteTopics_result(event.get()));
  REQUIRE(all.size() == 3);
  CHECK(rd_kafka_topic_result_error(all[0]) == no_error);
  CHECK(rd_kafka_topic_result_error(all[1]) == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART);
  CHECK(rd_kafka_topic_result_error(all[2]) == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART);
  CHECK(!in.brokers.topic_id("t"));
}

TEST_CASE("CreatePartitions adds partitions on the chosen brokers, and never removes one") {
  const administered in({.nodes = 3});
  const auto grow = [&](rd_kafka_NewPartitions_t* wanted) {
    const auto event = in.result(no_error, rd_kafka_CreatePartitions, &wanted, 1U, nullptr);
    return rd_kafka_topic_result_error(
        only_item(rd_kafka_CreatePartitions_result_topics, rd_kafka_event_CreatePartitions_result(event.get())));
  };
  rd_kafka_NewPartitions_t* more = rd_kafka_NewPartitions_new("t", 3, nullptr, 0);
  std::int32_t replica = 2;
  CHECK(rd_kafka_NewPartitions_set_replica_assignment(more, 1, &replica, 1, nullptr, 0) == invalid_arg);
  CHECK(rd_kafka_NewPartitions_set_replica_assignment(more, 0, &replica, 1, nullptr, 0) == no_error);
  CHECK(grow(more) == no_error);
  rd_kafka_NewPartitions_destroy_array(&more, 1);
  CHECK(in.brokers.leader("t", 2) == 2);
  CHECK(grow(keep(rd_kafka_NewPartitions_new("t", 1, nullptr, 0), rd_kafka_NewPartitions_destroy).get()) ==
        RD_KAFKA_RESP_ERR_INVALID_PARTITIONS);
}

TEST_CASE("DeleteRecords advances the log start offset, and distinguishes an unknown partition from an unknown topic") {
  const administered in;
  const auto before = list_of({{0, 2}, {1, 9}, {77, 1}});
  rd_kafka_topic_partition_list_add(before.get(), "none", 0)->offset = 1;
  rd_kafka_DeleteRecords_t* order = rd_kafka_DeleteRecords_new(before.get());
  const auto event = in.result(no_error, rd_kafka_DeleteRecords, &order, 1U, nullptr);
  rd_kafka_DeleteRecords_destroy_array(&order, 1);
  const auto* const after = rd_kafka_DeleteRecords_result_offsets(rd_kafka_event_DeleteRecords_result(event.get()));
  REQUIRE(after->cnt == 4);
  CHECK(rd_kafka_topic_partition_list_find(after, "t", 0)->offset == 2);
  CHECK(rd_kafka_topic_partition_list_find(after, "t", 1)->err == RD_KAFKA_RESP_ERR_OFFSET_OUT_OF_RANGE);
  CHECK(rd_kafka_topic_partition_list_find(after, "t", 77)->err == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION);
  CHECK(rd_kafka_topic_partition_list_find(after, "t", 77)->offset == 1);
  CHECK(rd_kafka_topic_partition_list_find(after, "none", 0)->err == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART);
  CHECK(in.brokers.start_offset("t", 0) == 2);
}

TEST_CASE("DeleteRecords and ListOffsets fail as a whole if no partition has a leader") {
  const administered in;
  const auto unknown = list_of({{77, 1}});
  rd_kafka_DeleteRecords_t* order = rd_kafka_DeleteRecords_new(unknown.get());
  in.result(RD_KAFKA_RESP_ERR__NOENT, rd_kafka_DeleteRecords, &order, 1U, nullptr);
  rd_kafka_DeleteRecords_destroy(order);
  in.result(RD_KAFKA_RESP_ERR__NOENT, rd_kafka_ListOffsets, unknown.get(), nullptr);
}

TEST_CASE("DeleteRecords and ListOffsets report a slow leader for its partition, and no leaders as a whole") {
  administered in({.nodes = 2});
  in.brokers.set_replicas("t", 0, {1});
  in.brokers.set_replicas("t", 1, {2});
  for (const api_key key : {api_key::delete_records, api_key::list_offsets})
    in.brokers.set_service_time(key, std::chrono::minutes(1), 2);
  const auto options = in.options(RD_KAFKA_ADMIN_OP_ANY);
  REQUIRE(rd_kafka_AdminOptions_set_request_timeout(options.get(), 5000, nullptr, 0) == no_error);
  const auto ends = list_of({{0, RD_KAFKA_OFFSET_END}, {1, RD_KAFKA_OFFSET_END}});
  const auto deletion = keep(rd_kafka_DeleteRecords_new(ends.get()), rd_kafka_DeleteRecords_destroy);
  rd_kafka_DeleteRecords_t* order = deletion.get();
  const auto check = [](const rd_kafka_topic_partition_t& fast, const rd_kafka_topic_partition_t& slow) {
    CHECK(fast.err == no_error);
    CHECK(fast.offset == 3);
    CHECK(slow.err == RD_KAFKA_RESP_ERR__TIMED_OUT);
  };
  SECTION("DeleteRecords") {
    const auto event = in.result(no_error, rd_kafka_DeleteRecords, &order, 1U, options.get());
    const auto* const after = rd_kafka_DeleteRecords_result_offsets(rd_kafka_event_DeleteRecords_result(event.get()));
    REQUIRE(after->cnt == 2);
    check(after->elems[0], after->elems[1]);
  }
  SECTION("ListOffsets") {
    const auto event = in.result(no_error, rd_kafka_ListOffsets, ends.get(), options.get());
    const auto all = items_of(rd_kafka_ListOffsets_result_infos, rd_kafka_event_ListOffsets_result(event.get()));
    check(*rd_kafka_ListOffsetsResultInfo_topic_partition(all.at(0)),
          *rd_kafka_ListOffsetsResultInfo_topic_partition(all.at(1)));
  }
  SECTION("the lookup of the leaders times out") {
    in.brokers.set_service_time(api_key::metadata, std::chrono::minutes(1));
    in.result(RD_KAFKA_RESP_ERR__TIMED_OUT, rd_kafka_DeleteRecords, &order, 1U, options.get());
    in.result(RD_KAFKA_RESP_ERR__TIMED_OUT, rd_kafka_ListOffsets, ends.get(), options.get());
  }
}

TEST_CASE("ListOffsets finds an offset by time, though another partition has no leader and a third does not exist") {
  administered in({.nodes = 2});
  in.brokers.set_replicas("t", 0, {1});
  in.brokers.set_replicas("t", 1, {2});
  in.brokers.stop_node(2);
  const auto options = in.options(RD_KAFKA_ADMIN_OP_LISTOFFSETS);
  REQUIRE(!rd_kafka_AdminOptions_set_isolation_level(options.get(), RD_KAFKA_ISOLATION_LEVEL_READ_COMMITTED));
  const auto wanted = list_of({{0, 1500}, {1, RD_KAFKA_OFFSET_SPEC_LATEST}, {77, RD_KAFKA_OFFSET_SPEC_EARLIEST}});
  const auto event = in.result(no_error, rd_kafka_ListOffsets, wanted.get(), options.get());
  const auto all = items_of(rd_kafka_ListOffsets_result_infos, rd_kafka_event_ListOffsets_result(event.get()));
  REQUIRE(all.size() == 3);
  CHECK(rd_kafka_ListOffsetsResultInfo_topic_partition(all[0])->offset == 1);
  CHECK(rd_kafka_ListOffsetsResultInfo_timestamp(all[0]) == 2000);
  CHECK(rd_kafka_ListOffsetsResultInfo_topic_partition(all[1])->err == RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE);
  CHECK(rd_kafka_ListOffsetsResultInfo_topic_partition(all[2])->err == RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION);
  in.result(invalid_arg, rd_kafka_ListOffsets, list_of({{0, 1}, {0, 2}}).get(), nullptr);
}

TEST_CASE("ElectLeaders makes the preferred replica the leader") {
  administered in({.nodes = 2, .default_replication_factor = 2});
  const std::int32_t preferred = in.brokers.leader("t", 0);
  in.brokers.move_leader("t", 0, 3 - preferred);
  const auto wanted = keep(rd_kafka_ElectLeaders_new(RD_KAFKA_ELECTION_TYPE_PREFERRED, list_of({{0, 0}, {1, 0}}).get()),
                           rd_kafka_ElectLeaders_destroy);
  const auto event = in.result(no_error, rd_kafka_ElectLeaders, wanted.get(), nullptr);
  std::map<std::int32_t, rd_kafka_resp_err_t> codes;
  for (const auto* const one :
       items_of(rd_kafka_ElectLeaders_result_partitions, rd_kafka_event_ElectLeaders_result(event.get()))) {
    codes[rd_kafka_topic_partition_result_partition(one)->partition] =
        rd_kafka_error_code(rd_kafka_topic_partition_result_error(one));
  }
  CHECK(codes == decltype(codes){{0, no_error}, {1, RD_KAFKA_RESP_ERR_ELECTION_NOT_NEEDED}});
  CHECK(in.brokers.leader("t", 0) == preferred);
}

/// A setting of the topic `t`, and the event that owns it.
struct described_setting {
  described_setting(const administered& in, const std::string& name) {
    rd_kafka_ConfigResource_t* topic = rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, "t");
    event = in.result(no_error, rd_kafka_DescribeConfigs, &topic, 1U, nullptr);
    rd_kafka_ConfigResource_destroy(topic);
    const auto* const resource =
        only_item(rd_kafka_DescribeConfigs_result_resources, rd_kafka_event_DescribeConfigs_result(event.get()));
    for (const auto* const one : items_of(rd_kafka_ConfigResource_configs, resource)) {
      if (rd_kafka_ConfigEntry_name(one) == name) entry = one;
    }
    REQUIRE(entry);
  }

  owned<rd_kafka_event_t> event;
  const rd_kafka_ConfigEntry_t* entry = nullptr;
};

TEST_CASE("IncrementalAlterConfigs keeps other settings of a topic, and AlterConfigs resets them") {
  const administered in;
  rd_kafka_ConfigResource_t* topic = rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, "t");
  CHECK(code_taken(rd_kafka_ConfigResource_add_incremental_config(topic, "a", RD_KAFKA_ALTER_CONFIG_OP_TYPE_SET,
                                                                  nullptr)) == invalid_arg);
  REQUIRE(
      !rd_kafka_ConfigResource_add_incremental_config(topic, "retention.ms", RD_KAFKA_ALTER_CONFIG_OP_TYPE_SET, "7"));
  CHECK(text_or_null(rd_kafka_ConfigEntry_value(only_item(rd_kafka_ConfigResource_configs, topic))) == "7");
  auto event = in.result(no_error, rd_kafka_IncrementalAlterConfigs, &topic, 1U, nullptr);
  rd_kafka_ConfigResource_destroy(topic);
  const auto* const changed = only_item(rd_kafka_IncrementalAlterConfigs_result_resources,
                                        rd_kafka_event_IncrementalAlterConfigs_result(event.get()));
  CHECK(rd_kafka_ConfigResource_type(changed) == RD_KAFKA_RESOURCE_TOPIC);
  CHECK(text_or_null(rd_kafka_ConfigResource_name(changed)) == "t");
  CHECK(rd_kafka_ConfigResource_error_string(changed) == nullptr);

  const described_setting set(in, "retention.ms");
  CHECK(text_or_null(rd_kafka_ConfigEntry_value(set.entry)) == "7");
  CHECK(text_or_null(rd_kafka_ConfigSource_name(rd_kafka_ConfigEntry_source(set.entry))) == "DYNAMIC_TOPIC_CONFIG");
  CHECK(rd_kafka_ConfigEntry_is_default(set.entry) == 0);
  CHECK(rd_kafka_ConfigEntry_is_read_only(set.entry) == 0);
  CHECK(rd_kafka_ConfigEntry_is_sensitive(set.entry) == 0);
  CHECK(rd_kafka_ConfigEntry_is_synonym(set.entry) == 0);
  CHECK(rd_kafka_ConfigEntry_is_synonym(items_of(rd_kafka_ConfigEntry_synonyms, set.entry).at(0)) == 1);

  topic = rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, "t");
  CHECK(rd_kafka_ConfigResource_set_config(topic, "cleanup.policy", nullptr) == invalid_arg);
  REQUIRE(rd_kafka_ConfigResource_set_config(topic, "cleanup.policy", "compact") == no_error);
  event = in.result(no_error, rd_kafka_AlterConfigs, &topic, 1U, nullptr);
  rd_kafka_ConfigResource_destroy_array(&topic, 1);
  CHECK(rd_kafka_ConfigResource_error(only_item(rd_kafka_AlterConfigs_result_resources,
                                                rd_kafka_event_AlterConfigs_result(event.get()))) == no_error);
  CHECK(text_or_null(rd_kafka_ConfigEntry_value(described_setting(in, "cleanup.policy").entry)) == "compact");
  CHECK(rd_kafka_ConfigEntry_is_default(described_setting(in, "retention.ms").entry) == 1);
}

TEST_CASE("a config call for a broker fails as a whole if the resource name is not a broker id") {
  const administered in;
  rd_kafka_ConfigResource_t* broker = rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_BROKER, "first");
  in.result(invalid_arg, rd_kafka_DescribeConfigs, &broker, 1U, nullptr);
  in.result(invalid_arg, rd_kafka_AlterConfigs, &broker, 1U, nullptr);
  in.result(invalid_arg, rd_kafka_IncrementalAlterConfigs, &broker, 1U, nullptr);
  rd_kafka_ConfigResource_destroy(broker);
}

TEST_CASE("an admin call is sent to the broker that its options specify") {
  const administered in({.nodes = 3});
  const auto options = in.options(RD_KAFKA_ADMIN_OP_DESCRIBECONFIGS);
  REQUIRE(rd_kafka_AdminOptions_set_broker(options.get(), 3, nullptr, 0) == no_error);
  rd_kafka_ConfigResource_t* topic = rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, "t");
  for (int round = 0; round < 4; ++round) in.result(no_error, rd_kafka_DescribeConfigs, &topic, 1U, options.get());
  rd_kafka_ConfigResource_destroy(topic);
  std::vector<std::int32_t> asked;
  for (const recorded_request& one : in.brokers.requests()) {
    if (one.key == api_key::describe_configs) asked.push_back(one.node);
  }
  CHECK(asked == std::vector<std::int32_t>(4, 3));
}

}  // namespace
}  // namespace kafka::rdkafka_tests
