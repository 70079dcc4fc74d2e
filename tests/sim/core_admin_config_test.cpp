// SPDX-License-Identifier: Apache-2.0
// Configurations, more partitions and deleted records through the whole pure client, in virtual time.
#include "fake/control.hpp"
#include "support/client_fixtures.hpp"

namespace kafka::client {
namespace {

using namespace std::chrono_literals;
using test::admin_fixture;
using resource_kind = config_resource::kind;
using descriptions = std::vector<config_description>;
using results = std::vector<config_result>;
using operation = config_change::operation;

const config_entry* entry_of(const config_description& description, std::string_view name) {
  for (const config_entry& one : description.entries) {
    if (one.name == name) return &one;
  }
  return nullptr;
}

TEST_CASE_METHOD(admin_fixture, "a topic's configuration is changed key by key") {
  create_topic("t");
  const config_resource topic{resource_kind::topic, "t"};
  REQUIRE_FALSE(get<results>(admin_calls::alter_configs({{topic, {{"retention.ms", "5000"}}}}, false))[0].failure);
  REQUIRE_FALSE(
      get<results>(admin_calls::alter_configs({{topic, {{"cleanup.policy", "compact", operation::append}}}}, false))[0]
          .failure);
  descriptions reported = get<descriptions>(admin_calls::describe_configs({topic}));
  REQUIRE_FALSE(reported[0].failure);
  CHECK(entry_of(reported[0], "retention.ms")->value == "5000");
  CHECK(entry_of(reported[0], "retention.ms")->source == config_source::topic);
  CHECK(entry_of(reported[0], "cleanup.policy")->value == "delete,compact");
  CHECK(entry_of(reported[0], "retention.ms")->type == config_value_type::int64);
  CHECK(entry_of(reported[0], "cleanup.policy")->type == config_value_type::list);
  CHECK(entry_of(reported[0], "segment.bytes")->source != config_source::topic);

  REQUIRE_FALSE(
      get<results>(admin_calls::alter_configs({{topic, {{"retention.ms", {}, operation::unset}}}}, false))[0].failure);
  reported = get<descriptions>(admin_calls::describe_configs({topic}));
  CHECK(entry_of(reported[0], "retention.ms")->source != config_source::topic);
}

TEST_CASE_METHOD(admin_fixture, "a configuration change that is only validated, or is rejected, has no effect") {
  create_topic("t");
  const config_resource topic{resource_kind::topic, "t"};
  CHECK_FALSE(get<results>(admin_calls::alter_configs({{topic, {{"retention.ms", "5000"}}}}, true))[0].failure);
  const auto refused =
      get<results>(admin_calls::alter_configs({{topic, {{"retention.ms", "5000"}, {"segment.bytes", "x"}}}}, false));
  CHECK(refused[0].failure == broker_errc::invalid_config);
  CHECK(refused[0].failure.message().find("topic t") != std::string::npos);
  CHECK(cluster.state().find_topic("t")->configs.empty());
}

TEST_CASE("a broker's configuration is requested from that broker, and each resource has its own outcome") {
  admin_fixture self(3);
  self.create_topic("t");
  const auto reported = self.get<descriptions>(admin_calls::describe_configs({{resource_kind::broker, "2"},
                                                                              {resource_kind::topic, "nowhere"},
                                                                              {resource_kind::broker, "two"},
                                                                              {resource_kind::topic, "t"},
                                                                              {resource_kind::broker, "3"}}));
  REQUIRE(reported.size() == 5);
  CHECK(entry_of(reported[0], "node.id")->value == "2");
  CHECK(reported[1].failure == broker_errc::unknown_topic_or_partition);
  CHECK(reported[2].failure == client_errc::invalid_argument);
  CHECK_FALSE(reported[3].entries.empty());
  CHECK(entry_of(reported[4], "node.id")->value == "3");
}

TEST_CASE("partitions are added and can be used when the call returns") {
  admin_fixture self(3);
  self.create_topic("t", 2);
  const auto made = self.get<std::vector<topic_result>>(
      admin_calls::create_partitions({{.topic = "t", .count = 5}, {.topic = "nowhere", .count = 2}}, false));
  CHECK_FALSE(made[0].failure);
  CHECK(made[1].failure == broker_errc::unknown_topic_or_partition);
  const auto reported = self.get<std::vector<topic_description>>(admin_calls::describe_topics({"t"}));
  REQUIRE(reported[0].partitions.size() == 5);
  for (const partition_description& one : reported[0].partitions) CHECK(one.leader > 0);
  CHECK(self.get<std::vector<topic_result>>(admin_calls::create_partitions({{.topic = "t", .count = 5}}, false))[0]
            .failure == broker_errc::invalid_partitions);
}

TEST_CASE_METHOD(admin_fixture, "adding partitions succeeds if they were added but the response was lost") {
  create_topic("t");
  cluster.control(
      api_key::create_partitions, [](auto&) { return fake_verdict{fake_verdict::kind::apply_then_drop, {}, {}}; }, 1);
  CHECK_FALSE(
      get<std::vector<topic_result>>(admin_calls::create_partitions({{.topic = "t", .count = 3}}, false))[0].failure);
  CHECK(cluster.state().find_topic("t")->partitions.size() == 3);
}

TEST_CASE_METHOD(admin_fixture, "reducing the partition count is still rejected after a lost response") {
  create_topic("t", 5);
  cluster.control(
      api_key::create_partitions, [](auto&) { return fake_verdict{fake_verdict::kind::apply_then_drop, {}, {}}; }, 1);
  CHECK(
      get<std::vector<topic_result>>(admin_calls::create_partitions({{.topic = "t", .count = 3}}, false))[0].failure ==
      broker_errc::invalid_partitions);
}

TEST_CASE("deleting all records again after a lost response leaves what was written meanwhile") {
  using kind = fake_verdict::kind;
  const kind loss = GENERATE(kind::apply_then_drop, kind::drop_connection);
  admin_fixture self(3);
  self.create_topic("t");
  fake::partition_log& log = self.cluster.state().find_partition("t", 0)->log;
  const auto write = [&] {
    log.append(fake::make_batch({{-1, 1000, std::nullopt, "x", {}}}, {}, self.pool).span(), 0, std::nullopt);
    log.set_high_watermark(log.end_offset());
  };
  write();
  write();
  int asked = 0;
  self.cluster.control(api_key::delete_records, [&](auto&) {
    if (++asked > 1) write();
    return fake_verdict{asked > 1 ? kind::pass : loss, {}, {}};
  });
  const auto gone = self.get<std::vector<deleted_records>>(admin_calls::delete_records({{{"t", 0}, -1}}));
  CHECK(asked == 2);
  CHECK_FALSE(gone[0].failure);
  CHECK(gone[0].oldest == 2);
  CHECK(log.end_offset() == 3);
}

TEST_CASE("a lagging new leader deletes all requested records once it has caught up") {
  admin_fixture self;
  self.create_topic("t");
  fake::partition_log& log = self.cluster.state().find_partition("t", 0)->log;
  for (int count = 0; count < 4; ++count)
    log.append(fake::make_batch({{-1, 1000, std::nullopt, "x", {}}}, {}, self.pool).span(), 0, std::nullopt);
  log.set_high_watermark(4);
  self.cluster.control(
      api_key::delete_records,
      [](auto&) { return fake_verdict{fake_verdict::kind::fail, broker_errc::offset_out_of_range, {}}; }, 1);
  const auto gone = self.get<std::vector<deleted_records>>(admin_calls::delete_records({{{"t", 0}, -1}}));
  CHECK_FALSE(gone[0].failure);
  CHECK(gone[0].oldest == 4);
}

TEST_CASE("records are deleted at each partition's leader") {
  admin_fixture self(3);
  self.create_topic("t", 3);
  for (std::int32_t partition = 0; partition < 3; ++partition) {
    fake::partition_log& log = self.cluster.state().find_partition("t", partition)->log;
    for (int count = 0; count < 4; ++count)
      log.append(fake::make_batch({{-1, 1000, std::nullopt, "x", {}}}, {}, self.pool).span(), 0, std::nullopt);
    log.set_high_watermark(4);
  }
  const auto gone = self.get<std::vector<deleted_records>>(admin_calls::delete_records(
      {{{"t", 0}, 2}, {{"t", 1}, -1}, {{"t", 2}, 9}, {{"t", 7}, 0}, {{"t", 0}, 3}, {{"t", 2}, -5}}));
  REQUIRE(gone.size() == 6);
  CHECK(gone[0].oldest == 3);
  CHECK(gone[1].oldest == 4);
  CHECK(gone[2].failure == broker_errc::offset_out_of_range);
  CHECK(gone[3].failure == broker_errc::unknown_topic_or_partition);
  CHECK(gone[4].oldest == 3);
  CHECK(gone[5].failure == client_errc::invalid_argument);
}

}  // namespace
}  // namespace kafka::client
