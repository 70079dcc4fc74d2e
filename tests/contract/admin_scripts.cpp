// SPDX-License-Identifier: Apache-2.0
// CreatePartitions, DeleteRecords, DescribeConfigs, IncrementalAlterConfigs.
#include <algorithm>

#include "contract/requests.hpp"
#include "contract/scripts.hpp"
#include "protocol/messages/configs.hpp"
#include "protocol/messages/delete_records.hpp"
#include "protocol/messages/topic_changes.hpp"

namespace kafka::contract {

namespace {

constexpr std::int8_t topic_type = 2;

void ask_create_partitions(stage& on, std::int16_t version) {
  client by(on);
  const std::string topic = on.name("topic");
  make_topic(by, topic, 2);
  using wanted_topic = protocol::create_partitions_request::topic;
  const auto create = [&](const char* what, const std::vector<wanted_topic>& topics, bool validate_only = false) {
    on.step(what);
    protocol::create_partitions_request request;
    request.topics = topics;
    request.timeout_ms = 20'000;
    request.validate_only = validate_only;
    by.ask(version, request);
  };
  create("only checked", {{topic, 3, std::nullopt, {}}}, true);
  create("one more", {{topic, 3, std::nullopt, {}}});
  create("as many as there are", {{topic, 3, std::nullopt, {}}});
  create("fewer", {{topic, 1, std::nullopt, {}}});
  create("none", {{topic, 0, std::nullopt, {}}});
  create("a topic that is not there", {{on.name("nowhere"), 3, std::nullopt, {}}});
  create("the same topic twice", {{topic, 4, std::nullopt, {}}, {topic, 5, std::nullopt, {}}});
  create("on a given broker",
         {{topic, 4, std::vector<protocol::create_partitions_request::assignment>{{{1}, {}}}, {}}});
  create("on a broker that is not there",
         {{topic, 5, std::vector<protocol::create_partitions_request::assignment>{{{7}, {}}}, {}}});
  create("two new partitions, one place",
         {{topic, 6, std::vector<protocol::create_partitions_request::assignment>{{{1}, {}}}, {}}});
  make_topic(by, on.name("forbidden"));
  forbid(by, resource::topic, on.name("forbidden"));
  create("a topic that the client may not change", {{on.name("forbidden"), 3, std::nullopt, {}}});
}

void ask_delete_records(stage& on, std::int16_t version) {
  client by(on);
  const std::string topic = on.name("topic");
  const both<uuid> ids = make_topic(by, topic, 2);
  for (int count = 0; count < 3; ++count) append(by, on, topic, ids, batch_of({{}, {}}));
  const auto remove = [&](const char* what, const std::string& name, std::int32_t partition, std::int64_t offset) {
    on.step(what);
    protocol::delete_records_request request;
    request.timeout_ms = 20'000;
    request.topics.push_back({name, {{partition, offset, {}}}, {}});
    by.ask(version, request);
  };
  remove("nothing", topic, 0, 0);
  remove("the first three", topic, 0, 3);
  remove("what is gone already", topic, 0, 1);
  remove("more than there is", topic, 0, 7);
  remove("a negative offset", topic, 0, -2);
  remove("all", topic, 0, -1);
  remove("an empty partition", topic, 1, -1);
  remove("a partition that is not there", topic, 2, 0);
  remove("a topic that is not there", on.name("nowhere"), 0, 0);
  make_topic(by, on.name("compacted"), 1, {{"cleanup.policy", "compact"}});
  remove("a topic that is only compacted", on.name("compacted"), 0, -1);
  make_topic(by, on.name("compacted-too"), 1, {{"cleanup.policy", "compact,delete"}});
  remove("a topic that is compacted, too", on.name("compacted-too"), 0, -1);
  make_topic(by, on.name("forbidden"));
  forbid(by, resource::topic, on.name("forbidden"));
  remove("a topic that the client may not change", on.name("forbidden"), 0, 0);
}

protocol::describe_configs_request configs_of(const std::string& topic,
                                              std::optional<std::vector<std::string>> keys = std::nullopt) {
  protocol::describe_configs_request request;
  request.resources.push_back({topic_type, topic, std::move(keys), {}});
  return request;
}

void ask_describe_configs(stage& on, std::int16_t version) {
  client by(on);
  const std::string topic = on.name("topic");
  make_topic(by, topic, 1, {{"retention.ms", "60000"}, {"cleanup.policy", "compact,delete"}});
  on.step("all of a topic");
  by.ask(version, configs_of(topic));
  on.step("some keys, and one that nobody knows");
  by.ask(version, configs_of(topic, std::vector<std::string>{"retention.ms", "segment.bytes", "no.such.config"}));
  on.step("no key");
  by.ask(version, configs_of(topic, std::vector<std::string>{}));
  on.step("where values come from");
  auto request = configs_of(topic, std::vector<std::string>{"retention.ms", "segment.bytes", "cleanup.policy"});
  request.include_synonyms = true;
  by.ask(version, request);
  on.step("a topic that is not there");
  by.ask(version, configs_of(on.name("nowhere")));
  make_topic(by, on.name("forbidden"));
  forbid(by, resource::topic, on.name("forbidden"));
  on.step("a topic that the client may not see");
  by.ask(version, configs_of(on.name("forbidden")));
}

constexpr std::int8_t metrics_type = 16;
constexpr std::int8_t group_type = 32;

void ask_other_configs(stage& on) {
  client by(on);
  const auto describe = [&](const char* what, std::int8_t type, const std::string& name,
                            const std::optional<std::vector<std::string>>& keys = std::nullopt) {
    on.step(what);
    protocol::describe_configs_request request;
    request.resources.push_back({type, name, keys, {}});
    by.ask(on.newest(api_key::describe_configs), request);
  };
  const auto alter = [&](const char* what, std::int8_t type, const std::string& name, const std::string& key,
                         const std::string& value) {
    on.step(what);
    protocol::incremental_alter_configs_request request;
    request.resources.push_back({type, name, {{key, 0, value, {}}}, {}});
    request.validate_only = true;
    by.ask(on.newest(api_key::incremental_alter_configs), request);
  };
  // The real broker has other defaults for some of the others.
  describe("some keys of a group", group_type, on.name("group"),
           std::vector<std::string>{"consumer.heartbeat.interval.ms", "errors.deadletterqueue.topic.name",
                                    "share.isolation.level", "share.renew.acknowledge.enable", "streams.assignor.name",
                                    "streams.rack.aware.assignment.tags"});
  alter("a group's value", group_type, on.name("group"), "consumer.session.timeout.ms", "50000");
  alter("a group's value out of range", group_type, on.name("group"), "share.session.timeout.ms", "1");
  alter("a group's value that is no number", group_type, on.name("group"), "consumer.session.timeout.ms", "x");
  alter("a key that no group has", group_type, on.name("group"), "nonsense", "1");
  describe("all of client metrics", metrics_type, on.name("metrics"));
  alter("an interval of client metrics", metrics_type, on.name("metrics"), "interval.ms", "5000");
  alter("an interval that is too short", metrics_type, on.name("metrics"), "interval.ms", "5");
  alter("a pattern that is none", metrics_type, on.name("metrics"), "match", "a=b");
  alter("a key that client metrics do not have", metrics_type, on.name("metrics"), "x", "5");
}

void ask_incremental_alter_configs(stage& on, std::int16_t version) {
  client by(on);
  const std::string topic = on.name("topic");
  make_topic(by, topic, 1, {{"retention.ms", "60000"}});
  using change = protocol::incremental_alter_configs_request::config;
  constexpr std::int8_t set = 0;
  constexpr std::int8_t unset = 1;
  constexpr std::int8_t append_to = 2;
  constexpr std::int8_t subtract = 3;
  const auto alter = [&](const char* what, const std::string& name, const std::vector<change>& changes,
                         bool validate_only = false) {
    on.step(what);
    protocol::incremental_alter_configs_request request;
    request.resources.push_back({topic_type, name, changes, {}});
    request.validate_only = validate_only;
    by.ask(version, request);
  };
  // Brokers hear of a change a moment after the controller has made it.
  const auto look = [&](const std::string& policy, const std::string& bytes) {
    const auto request =
        configs_of(topic, std::vector<std::string>{"cleanup.policy", "max.message.bytes", "retention.ms"});
    by.prepare(request, [&](const protocol::describe_configs_response& response) {
      const auto has = [&](const char* key, const std::string& value) {
        const auto& configs = response.results.at(0).configs;
        return std::any_of(configs.begin(), configs.end(),
                           [&](const auto& one) { return one.name == key && one.value == value; });
      };
      return has("cleanup.policy", policy) && has("max.message.bytes", bytes);
    });
    by.ask(on.newest(api_key::describe_configs), request);
  };
  alter("only checked", topic, {{"retention.ms", set, "1000", {}}}, true);
  look("delete", "1048588");
  alter("a value", topic, {{"max.message.bytes", set, "5000", {}}, {"retention.ms", unset, std::nullopt, {}}});
  look("delete", "5000");
  alter("one more element", topic, {{"cleanup.policy", append_to, "compact", {}}});
  look("delete,compact", "5000");
  alter("one element less", topic, {{"cleanup.policy", subtract, "delete", {}}});
  look("compact", "5000");
  alter("a list of a number", topic, {{"retention.ms", append_to, "5", {}}});
  alter("a word that is no number", topic, {{"retention.ms", set, "soon", {}}});
  alter("a key that nobody knows", topic, {{"no.such.config", set, "1", {}}});
  alter("a key that nobody knows goes", topic, {{"no.such.config", unset, std::nullopt, {}}});
  alter("no value", topic, {{"retention.ms", set, std::nullopt, {}}});
  alter("a key twice", topic, {{"retention.ms", set, "5000", {}}, {"retention.ms", set, "6000", {}}});
  alter("a good key and a bad one", topic, {{"retention.ms", set, "7000", {}}, {"segment.bytes", set, "x", {}}});
  look("compact", "5000");
  alter("a topic that is not there", on.name("nowhere"), {{"retention.ms", set, "1000", {}}});
  alter("nothing", topic, {});
  make_topic(by, on.name("forbidden"));
  forbid(by, resource::topic, on.name("forbidden"));
  alter("a topic that the client may not change", on.name("forbidden"), {{"retention.ms", set, "1000", {}}});
  ask_other_configs(on);
}

constexpr script admin_table[] = {
    {api_key::create_partitions, ask_create_partitions},
    {api_key::delete_records, ask_delete_records},
    {api_key::describe_configs, ask_describe_configs},
    {api_key::incremental_alter_configs, ask_incremental_alter_configs},
};

}  // namespace

std::span<const script> admin_scripts() noexcept {
  return admin_table;
}

}  // namespace kafka::contract
