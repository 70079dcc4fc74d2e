// SPDX-License-Identifier: Apache-2.0
#include "fake/broker_settings.hpp"

#include <stdexcept>

#include "support/catch.hpp"

namespace kafka::fake {
namespace {

std::string broker_refusal(const std::string& name, const std::string& value) {
  try {
    const broker_settings made(std::map<std::string, std::string>{{name, value}});
    return {};
  } catch (const std::invalid_argument& refused) {
    return refused.what();
  }
}

TEST_CASE("the defaults in the table of broker settings match those of the struct") {
  std::map<std::string, std::string> standards;
  for (const auto& key : broker_config_keys()) standards.emplace(key.name, key.standard);
  const broker_settings reported(standards);
  const broker_settings settings;
  CHECK(settings.failed_login_delay == reported.failed_login_delay);
  CHECK(settings.offset_metadata_bytes_max == reported.offset_metadata_bytes_max);
  CHECK(settings.offsets_retention == reported.offsets_retention);
  CHECK(settings.offsets_topic_partitions == reported.offsets_topic_partitions);
  CHECK(settings.transactions_topic_partitions == reported.transactions_topic_partitions);
  CHECK(settings.producer_expiration == reported.producer_expiration);
  CHECK(settings.transactional_id_expiration == reported.transactional_id_expiration);
  CHECK(settings.transaction_timeout_max == reported.transaction_timeout_max);
  CHECK(settings.topics_can_be_deleted == reported.topics_can_be_deleted);
  CHECK(settings.groups.initial_rebalance_delay == reported.groups.initial_rebalance_delay);
  CHECK(settings.groups.session_timeout_min == reported.groups.session_timeout_min);
  CHECK(settings.groups.session_timeout_max == reported.groups.session_timeout_max);
  CHECK(settings.groups.size_max == reported.groups.size_max);
  CHECK(settings.groups.consumer_session_timeout == reported.groups.consumer_session_timeout);
  CHECK(settings.groups.consumer_heartbeat_interval == reported.groups.consumer_heartbeat_interval);
  CHECK(settings.groups.consumer_size_max == reported.groups.consumer_size_max);
}

TEST_CASE("each group setting reaches the group coordinators") {
  const group_settings settings = broker_settings({{"group.initial.rebalance.delay.ms", "1"},
                                                   {"group.min.session.timeout.ms", "2"},
                                                   {"group.max.session.timeout.ms", "3"},
                                                   {"group.max.size", "4"},
                                                   {"group.consumer.session.timeout.ms", "5"},
                                                   {"group.consumer.heartbeat.interval.ms", "6"},
                                                   {"group.consumer.max.size", "7"}})
                                      .groups;
  CHECK(settings.initial_rebalance_delay.count() == 1);
  CHECK(settings.session_timeout_min.count() == 2);
  CHECK(settings.session_timeout_max.count() == 3);
  CHECK(settings.size_max == 4);
  CHECK(settings.consumer_session_timeout.count() == 5);
  CHECK(settings.consumer_heartbeat_interval.count() == 6);
  CHECK(settings.consumer_size_max == 7);
}

TEST_CASE("an unknown broker setting or an invalid value is rejected with the setting's name") {
  CHECK(broker_refusal("group.unknown", "1").find("'group.unknown'") != std::string::npos);
  CHECK(broker_refusal("group.max.size", "many").find("group.max.size") != std::string::npos);
  CHECK(broker_refusal("group.max.size", "0").find("at least 1") != std::string::npos);
  CHECK(broker_refusal("group.initial.rebalance.delay.ms", "-1").find("at least 0") != std::string::npos);
  CHECK(broker_refusal("log.cleanup.policy", "forget").find("log.cleanup.policy") != std::string::npos);
  CHECK(broker_refusal("log.cleanup.policy", "compact").empty());
}

TEST_CASE("broker settings override the equivalent options") {
  const fake_cluster_options options = with_broker_configs({.broker_configs = {{"auto.create.topics.enable", "false"},
                                                                               {"num.partitions", "7"},
                                                                               {"default.replication.factor", "2"},
                                                                               {"socket.request.max.bytes", "1000"}}});
  CHECK_FALSE(options.auto_create_topics);
  CHECK(options.default_partitions == 7);
  CHECK(options.default_replication_factor == 2);
  CHECK(options.request_bytes_max == 1000);
}

}  // namespace
}  // namespace kafka::fake
