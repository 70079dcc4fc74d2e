// SPDX-License-Identifier: Apache-2.0
// ApiVersions, Metadata, CreateTopics, DeleteTopics, FindCoordinator.
#include "contract/requests.hpp"
#include "contract/scripts.hpp"
#include "protocol/messages/api_versions.hpp"
#include "protocol/messages/find_coordinator.hpp"
#include "protocol/messages/metadata.hpp"
#include "protocol/messages/topic_changes.hpp"

namespace kafka::contract {

namespace {

const uuid unknown_id = *uuid::parse("MTIzNDU2Nzg5MDEyMzQ1Ng");

void ask_api_versions(stage& on, std::int16_t version) {
  client by(on);
  protocol::api_versions_request request;
  if (version >= 3) request.client_software_name = "a-client.of-ours";
  if (version >= 3) request.client_software_version = "1.2.3";
  on.step("a client with a name");
  by.ask(version, request);
  if (version < 3) return;
  on.step("a name that begins with a dash");
  request.client_software_name = "-x";
  by.ask(version, request);
  on.step("no version of the client");
  request.client_software_name = "x";
  request.client_software_version = "";
  by.ask(version, request);
}

protocol::metadata_request metadata_of(std::int16_t version, const std::string& topic) {
  protocol::metadata_request out;
  out.topics->emplace_back().name = topic;
  if (version >= 4) out.allow_auto_topic_creation = false;
  return out;
}

void ask_metadata(stage& on, std::int16_t version) {
  client by(on);
  const std::string topic = on.name("topic");
  const both<uuid> ids = make_topic(by, topic, 3);
  on.step("a topic");
  by.ask(version, metadata_of(version, topic));
  on.step("a topic twice");
  auto request = metadata_of(version, topic);
  request.topics->push_back(request.topics->front());
  by.ask(version, request);
  if (version >= 4) {
    on.step("a topic that is not there");
    by.ask(version, metadata_of(version, on.name("nowhere")));
  }
  on.step("an impossible name");
  by.ask(version, metadata_of(version, "a b"));
  if (version >= 1) {
    on.step("no topic");
    request = metadata_of(version, topic);
    request.topics->clear();
    by.ask(version, request);
  }
  if (version >= 8) {
    on.step("what the client may do");
    request = metadata_of(version, topic);
    request.include_topic_authorized_operations = true;
    request.include_cluster_authorized_operations = version <= 10;
    by.ask(version, request);
  }
  on.step("the topic of the groups' offsets");
  await_groups(by, on.name("group"));
  by.ask(version, metadata_of(version, "__consumer_offsets"));
  on.step("a topic that Metadata creates");
  request = metadata_of(version, on.name("created"));
  if (version >= 4) request.allow_auto_topic_creation = true;
  by.ask(version, request);
  on.step("a topic that the client may not see");
  forbid(by, resource::topic, on.name("forbidden"));
  by.ask(version, metadata_of(version, on.name("forbidden")));
  if (version < 12) return;
  const auto by_id = [&](const both<uuid>& wanted) {
    return [&wanted](side at) {
      protocol::metadata_request out;
      auto& one = out.topics->emplace_back();
      one.name.reset();
      one.topic_id = wanted[at];
      return out;
    };
  };
  on.step("a topic by its id");
  by.ask(version, by_id(ids));
  on.step("an id that nobody has");
  by.ask(version, by_id({unknown_id, unknown_id}));
  on.step("the id of a deleted topic");
  delete_topic(by, topic);
  by.ask(version, by_id(ids));
  on.step("the topic that was made again");
  make_topic(by, topic, 1);
  by.ask(version, metadata_of(version, topic));
}

void ask_create_topics(stage& on, std::int16_t version) {
  client by(on);
  using topics = std::vector<protocol::create_topics_request::topic>;
  const auto create = [&](const char* what, const topics& wanted, bool validate_only = false) {
    on.step(what);
    protocol::create_topics_request request;
    request.topics = wanted;
    request.timeout_ms = 20'000;
    request.validate_only = validate_only;
    by.ask(version, request);
  };
  const auto with = [&](const char* key, std::optional<std::string> value) {
    const std::string what = std::string(key) + '=' + value.value_or("null");
    create(what.c_str(), {topic_of(on.name("config"), 1, {{key, std::move(value)}})}, true);
  };
  create("a topic", {topic_of(on.name("topic"), 2, {{"cleanup.policy", "compact"}, {"segment.bytes", "1048576"}})});
  create("a topic that is there", {topic_of(on.name("topic"))});
  create("only checked", {topic_of(on.name("checked"), 3)}, true);
  create("names that collide", {topic_of(on.name("a.b"))});
  create("names that collide", {topic_of(on.name("a_b"))});
  create("impossible names", {topic_of(""), topic_of("a b"), topic_of("."), topic_of(std::string(250, 'x'))});
  create("the same name twice", {topic_of(on.name("twice")), topic_of(on.name("twice"))});
  create("no partition", {topic_of(on.name("none"), 0)});
  create("partitions below none", {topic_of(on.name("none"), -2)});
  auto topic = topic_of(on.name("replicas"));
  topic.replication_factor = 0;
  create("no replica", {topic});
  topic.replication_factor = 5;
  create("more replicas than brokers", {topic});
  topic.replication_factor = -1;
  topic.num_partitions = -1;
  create("the standard numbers", {topic});
  topic.name = on.name("assigned");
  topic.assignments.push_back({0, {1}, {}});
  topic.assignments.push_back({1, {1}, {}});
  create("given replicas", {topic});
  topic.name = on.name("wrong");
  topic.assignments = {{0, {7}, {}}};
  create("replicas on a broker that is not there", {topic});
  topic.assignments = {{1, {1}, {}}};
  create("replicas that begin with partition 1", {topic});
  topic.assignments = {{0, {1, 1}, {}}};
  create("replicas twice on a broker", {topic});
  topic.assignments = {{0, {}, {}}};
  create("an empty list of replicas", {topic});
  topic.assignments = {{0, {1}, {}}};
  topic.num_partitions = 1;
  create("given replicas and a number of partitions", {topic});
  forbid(by, resource::topic, on.name("forbidden"));
  create("a topic that the client may not create", {topic_of(on.name("forbidden"))});
  with("no.such.config", "1");
  with("retention.ms", std::nullopt);
  with("retention.ms", "soon");
  with("retention.ms", "-2");
  with("segment.bytes", "14");
  with("segment.bytes", "1048575");
  with("segment.bytes", "99999999999");
  with("cleanup.policy", "forget");
  with("cleanup.policy", "compact,delete");
  with("message.timestamp.type", "Never");
  with("min.cleanable.dirty.ratio", "2");
  with("preallocate", "maybe");
  with("min.insync.replicas", "0");
  with("max.message.bytes", "-1");
  with("compression.type", "zip");
}

void ask_delete_topics(stage& on, std::int16_t version) {
  client by(on);
  constexpr std::int16_t ids_since = 6;
  const auto remove = [&](const char* what, const std::vector<std::string>& names) {
    on.step(what);
    protocol::delete_topics_request request;
    request.timeout_ms = 20'000;
    for (const std::string& name : names) {
      if (version >= ids_since) {
        request.topics.emplace_back().name = name;
      } else {
        request.topic_names.push_back(name);
      }
    }
    by.ask(version, request);
  };
  make_topic(by, on.name("topic"));
  remove("a topic, and one that is not there", {on.name("topic"), on.name("nowhere")});
  remove("a topic that was deleted", {on.name("topic")});
  make_topic(by, on.name("topic"));
  remove("a topic twice", {on.name("topic"), on.name("topic")});
  remove("an empty name", {""});
  make_topic(by, on.name("forbidden"));
  forbid(by, resource::topic, on.name("forbidden"));
  remove("a topic that the client may not delete", {on.name("forbidden")});
  if (version < ids_since) return;
  const both<uuid> ids = make_topic(by, on.name("id"));
  const auto by_id = [&](const both<uuid>& wanted) {
    return [&wanted](side at) {
      protocol::delete_topics_request request;
      request.timeout_ms = 20'000;
      request.topics.emplace_back().topic_id = wanted[at];
      return request;
    };
  };
  on.step("by id");
  by.ask(version, by_id(ids));
  on.step("by id, deleted before");
  by.ask(version, by_id(ids));
  on.step("an id that nobody has");
  by.ask(version, by_id({unknown_id, unknown_id}));
  on.step("by name and id");
  by.ask(version, [&](side at) {
    protocol::delete_topics_request request;
    request.topics.emplace_back().topic_id = ids[at];
    request.topics.back().name = on.name("id");
    return request;
  });
}

void ask_find_coordinator(stage& on, std::int16_t version) {
  client by(on);
  constexpr std::int16_t many_since = 4;
  await_groups(by, on.name("group"));
  make_producer(by, on.name("transactions"));
  const auto find = [&](const char* what, std::int8_t type, const std::vector<std::string>& keys) {
    on.step(what);
    protocol::find_coordinator_request request;
    request.key_type = type;
    if (version >= many_since) {
      request.coordinator_keys = keys;
    } else {
      request.key = keys.front();
    }
    by.ask(version, request);
  };
  find("a group", 0, {on.name("group")});
  find("the group without a name", 0, {""});
  forbid(by, resource::group, on.name("forbidden"));
  find("a group that the client may not use", 0, {on.name("forbidden")});
  if (version < 1) return;
  find("a transactional id", 1, {on.name("transactions")});
  forbid(by, resource::transactional_id, on.name("forbidden"));
  find("a transactional id that the client may not use", 1, {on.name("forbidden")});
  find("a kind that nobody knows", 9, {on.name("group")});
  if (version >= many_since) find("two groups", 0, {on.name("group"), on.name("other")});
  if (version >= 6) find("a share group, not named as one", 2, {on.name("group")});
}

constexpr script topic_table[] = {
    {api_key::api_versions, ask_api_versions},         {api_key::metadata, ask_metadata},
    {api_key::create_topics, ask_create_topics},       {api_key::delete_topics, ask_delete_topics},
    {api_key::find_coordinator, ask_find_coordinator},
};

}  // namespace

std::span<const script> topic_scripts() noexcept {
  return topic_table;
}

}  // namespace kafka::contract
