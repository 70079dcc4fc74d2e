// SPDX-License-Identifier: Apache-2.0
// On Kafka 2.1, programs get what they get from librdkafka.
#include "administering.hpp"

namespace kafka::rdkafka_tests {
namespace {

struct on_kafka_2_1 : administered {
  on_kafka_2_1() : administered({.broker_version = "2.1"}) {}

  /// Has read the first record.
  [[nodiscard]] owned<rd_kafka_t> member(properties more = {}) const {
    more.insert(more.end(), {{"group.id", "g"}, {"auto.offset.reset", "earliest"}, {"enable.auto.commit", "false"}});
    owned<rd_kafka_t> out = make_client(RD_KAFKA_CONSUMER, conf_for(brokers, std::move(more)));
    REQUIRE(rd_kafka_subscribe(out.get(), list_of({{0, 0}}).get()) == no_error);
    REQUIRE(next_message(out.get())->offset == 0);
    return out;
  }
  [[nodiscard]] owned<rd_kafka_t> in_transaction() const {
    owned<rd_kafka_t> out = make_client(RD_KAFKA_PRODUCER, conf_for(brokers, {{"transactional.id", "tx"}}));
    REQUIRE(code_taken(rd_kafka_init_transactions(out.get(), patient_ms)) == no_error);
    REQUIRE(code_taken(rd_kafka_begin_transaction(out.get())) == no_error);
    return out;
  }
  static std::int64_t committed_by(const owned<rd_kafka_t>& reader) {
    const auto found = list_of({{0, 0}});
    REQUIRE(rd_kafka_committed(reader.get(), found.get(), patient_ms) == no_error);
    return found->elems[0].offset;
  }
};

TEST_CASE_METHOD(on_kafka_2_1, "a transaction commits a member's offsets on brokers that take no member id") {
  const auto reader = member();
  const auto writer = in_transaction();
  const auto group = keep(rd_kafka_consumer_group_metadata(reader.get()), rd_kafka_consumer_group_metadata_destroy);
  REQUIRE(code_taken(rd_kafka_send_offsets_to_transaction(writer.get(), list_of({{0, 1}}).get(), group.get(),
                                                          patient_ms)) == no_error);
  REQUIRE(code_taken(rd_kafka_commit_transaction(writer.get(), patient_ms)) == no_error);
  CHECK(committed_by(reader) == 1);
}

TEST_CASE_METHOD(on_kafka_2_1,
                 "a transactional producer goes on after a lost response on brokers that renew no epoch") {
  brokers.control(api_key::add_partitions_to_txn, [](fake_request& one) { return one.apply_then_drop(); }, 1);
  const auto writer = in_transaction();
  REQUIRE(cluster::send(writer.get(), "x", 1) == no_error);
  REQUIRE(code_taken(rd_kafka_commit_transaction(writer.get(), patient_ms)) == no_error);
  CHECK(code_taken(rd_kafka_begin_transaction(writer.get())) == no_error);
}

TEST_CASE_METHOD(on_kafka_2_1,
                 "a producer that needs a new epoch ends with _UNSUPPORTED_FEATURE on brokers that renew none") {
  brokers.control(
      api_key::produce, [](fake_request& one) { return one.fail(broker_errc::out_of_order_sequence_number); }, 1);
  const auto writer = in_transaction();
  REQUIRE(cluster::send(writer.get(), "x", 1) == no_error);
  REQUIRE(code_taken(rd_kafka_commit_transaction(writer.get(), patient_ms)) != no_error);
  (void)code_taken(rd_kafka_abort_transaction(writer.get(), patient_ms));
  CHECK(wait_until([&] { return rd_kafka_fatal_error(writer.get(), nullptr, 0) != no_error; }));
  CHECK(rd_kafka_fatal_error(writer.get(), nullptr, 0) == RD_KAFKA_RESP_ERR__UNSUPPORTED_FEATURE);
}

TEST_CASE_METHOD(on_kafka_2_1,
                 "a static member reads and commits as an ordinary one on brokers without static membership") {
  const auto reader = member({{"group.instance.id", "one"}});
  REQUIRE(rd_kafka_commit(reader.get(), list_of({{0, 1}}).get(), 0) == no_error);
  CHECK(committed_by(reader) == 1);
}

TEST_CASE_METHOD(on_kafka_2_1, "admin calls leave out the options that the brokers lack") {
  const auto reader = member();
  const auto wishes = options(RD_KAFKA_ADMIN_OP_ANY);
  REQUIRE(code_taken(rd_kafka_AdminOptions_set_include_authorized_operations(wishes.get(), 1)) == no_error);
  const rd_kafka_consumer_group_state_t empty = RD_KAFKA_CONSUMER_GROUP_STATE_EMPTY;
  REQUIRE(code_taken(rd_kafka_AdminOptions_set_match_consumer_group_states(wishes.get(), &empty, 1)) == no_error);
  CHECK(items_of(rd_kafka_DescribeCluster_result_nodes, result(no_error, rd_kafka_DescribeCluster, wishes.get()).get())
            .size() == 1);
  CHECK(items_of(rd_kafka_ListConsumerGroups_result_valid,
                 result(no_error, rd_kafka_ListConsumerGroups, wishes.get()).get())
            .size() == 1);
  const char* name = "g";
  const auto described = result(no_error, rd_kafka_DescribeConsumerGroups, &name, std::size_t{1}, wishes.get());
  CHECK(rd_kafka_ConsumerGroupDescription_member_count(
            only_item(rd_kafka_DescribeConsumerGroups_result_groups, described.get())) == 1);
}

TEST_CASE_METHOD(on_kafka_2_1,
                 "rd_kafka_AlterConfigs turns to AlterConfigs on brokers without the incremental request") {
  const auto topic = keep(rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, "t"), rd_kafka_ConfigResource_destroy);
  rd_kafka_ConfigResource_t* all = topic.get();
  // The embedded cluster does not offer that API either.
  const auto event =
      result(RD_KAFKA_RESP_ERR__UNSUPPORTED_FEATURE, rd_kafka_AlterConfigs, &all, std::size_t{1}, nullptr);
  CHECK_THAT(rd_kafka_event_error_string(event.get()), Catch::Matchers::Contains("(AlterConfigs to "));
}

}  // namespace
}  // namespace kafka::rdkafka_tests
