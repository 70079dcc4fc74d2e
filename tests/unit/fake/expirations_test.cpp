// SPDX-License-Identifier: Apache-2.0
// What brokers forget by and by.
#include "unit/fake/group_script.hpp"
#include "unit/fake/transaction_script.hpp"

namespace kafka::fake {
namespace {

using enum broker_errc;

/// The group's offset of partition 0 of topic "t", as OffsetFetch has it.
std::int64_t offset_of_group(script& cluster) {
  protocol::offset_fetch_request request;
  request.group_id = "g";
  request.topics->push_back({"t", {0}, {}});
  return cluster.ask(cluster.connect(), request, 7).topics.at(0).partitions.at(0).committed_offset;
}

void store_by_hand(script& cluster, std::int64_t retention_ms = -1) {
  protocol::offset_commit_request request;
  request.group_id = "g";
  request.retention_time_ms = retention_ms;
  request.topics.push_back({"t", {}, {{0, 5, -1, "", {}}}, {}});
  const std::int16_t version = retention_ms < 0 ? 9 : 4;
  REQUIRE(cluster.ask(cluster.connect(), request, version).topics.at(0).partitions.at(0).error_code == 0);
}

TEST_CASE("manually committed offsets expire one retention period after the last commit") {
  script cluster({.broker_configs = {{"offsets.retention.minutes", "1"}}});
  cluster.create_topic("t");
  store_by_hand(cluster);
  cluster.pass(59s);
  CHECK(offset_of_group(cluster) == 5);
  store_by_hand(cluster);
  cluster.pass(59s);
  CHECK(offset_of_group(cluster) == 5);
  cluster.pass(1s);
  CHECK(offset_of_group(cluster) == -1);
  CHECK_FALSE(cluster.core.state().groups().exists("g"));
}

TEST_CASE("a commit with a retention of its own is kept that long") {
  script cluster;
  cluster.create_topic("t");
  store_by_hand(cluster, 1000);
  cluster.pass(999ms);
  CHECK(offset_of_group(cluster) == 5);
  cluster.pass(1ms);
  CHECK(offset_of_group(cluster) == -1);
}

TEST_CASE("offsets of subscribed topics do not expire while a consumer protocol group has members") {
  script cluster({.broker_configs = {{"offsets.retention.minutes", "1"}}});
  const uuid id = cluster.create_topic("t");
  consumer_client one(cluster, "one", {"t"});
  REQUIRE(one.beat() == none);
  REQUIRE(one.commit(5, id) == none);
  for (int beats = 0; beats < 4; ++beats) {
    cluster.pass(30s);
    REQUIRE(one.beat() == none);
  }
  CHECK(offset_of_group(cluster) == 5);
  // The last commit counts, not the end of the membership.
  REQUIRE(one.leave() == none);
  CHECK(offset_of_group(cluster) == -1);
}

TEST_CASE("an unused transactional id expires, together with its producer state in the partitions") {
  script cluster(
      {.broker_configs = {{"transactional.id.expiration.ms", "60000"}, {"producer.id.expiration.ms", "60000"}}});
  cluster.create_topic("t");
  transactional_producer producer(cluster, "id", false);
  producer.begin();
  REQUIRE(producer.add("t") == none);
  REQUIRE(producer.produced("t", 1) == none);
  REQUIRE(producer.end(true) == none);
  cluster.pass(59s);
  REQUIRE(producer.add("t") == none);
  REQUIRE(producer.end(true) == none);
  cluster.pass(60s);
  CHECK(producer.add("t") == invalid_producer_id_mapping);
  CHECK(code_of(producer.ask_end(true).error_code) == invalid_producer_id_mapping);
  producer.begin();
  CHECK(producer.add("t") == none);
  CHECK(producer.produced("t", 1) == none);
}

TEST_CASE("a partition accepts any sequence number from an expired producer") {
  script cluster({.broker_configs = {{"producer.id.expiration.ms", "60000"}}});
  const uuid id = cluster.create_topic("t");
  const auto send = [&](std::int32_t sequence) {
    const auto request = produce_of("t", id, batch_of(1, {.producer = {5, 0, sequence, false}}));
    return code_of(cluster.ask(cluster.connect(), request).responses.at(0).partition_responses.at(0).error_code);
  };
  REQUIRE(send(0) == none);
  cluster.pass(59s);
  CHECK(send(7) == out_of_order_sequence_number);
  cluster.pass(1s);
  CHECK(send(7) == none);
}

}  // namespace
}  // namespace kafka::fake
