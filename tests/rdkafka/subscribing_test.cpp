// SPDX-License-Identifier: Apache-2.0
// Members that subscribe to the same topics again.
#include <string>

#include "administering.hpp"

namespace kafka::rdkafka_tests {
namespace {

TEST_CASE("a member that subscribes to the same topics again reads a partition that was added") {
  const auto setting = GENERATE(values<properties::value_type>({{"partition.assignment.strategy", "range"},
                                                                {"partition.assignment.strategy", "cooperative-sticky"},
                                                                {"group.protocol", "consumer"}}));
  const std::string name = GENERATE("t", "^t.*");
  CAPTURE(setting.second, name);
  fake_cluster brokers({.broker_configs = {{"group.initial.rebalance.delay.ms", "0"}}});
  brokers.create_topic("t");
  brokers.append("t", 0, {{.value = "old"}});
  const auto client = make_client(RD_KAFKA_CONSUMER,
                                  conf_for(brokers, {{"group.id", "g"}, {"auto.offset.reset", "earliest"}, setting}));
  const auto topics = list_of({{RD_KAFKA_PARTITION_UA, 0}}, name.c_str());
  REQUIRE(rd_kafka_subscribe(client.get(), topics.get()) == no_error);
  REQUIRE(next_message(client.get())->partition == 0);
  REQUIRE(rd_kafka_commit(client.get(), nullptr, 0) == no_error);
  brokers.add_partitions("t", 2);
  brokers.append("t", 1, {{.value = "added"}});
  REQUIRE(rd_kafka_subscribe(client.get(), topics.get()) == no_error);
  CHECK(next_message(client.get())->partition == 1);
}

}  // namespace
}  // namespace kafka::rdkafka_tests
