// SPDX-License-Identifier: Apache-2.0
// CreateTopics, 2 to 7. Any node answers, because brokers forward the request to the controller.
// - Since 4, -1 means the default number of partitions or replicas.
// - 5 adds partitions, replicas and configuration to the response, 7 the topic's id.
//
// DeleteTopics, 1 to 6. 5 adds error messages. Since 6, a topic may be named by id (KIP-516), and the request must have
// exactly one of name and id.
//
// CreatePartitions, 0 to 3. Any node answers, because brokers forward the request to the controller.
#include "fake/handlers.hpp"

#include <map>
#include <utility>

#include "fake/cluster_state.hpp"
#include "fake/handlers/access.hpp"
#include "protocol/messages/topic_changes.hpp"

namespace kafka::fake {

namespace {

using result = protocol::create_topics_response::topic;
using wanted_topic = protocol::create_topics_request::topic;

topic_plan plan_of(const wanted_topic& topic) {
  topic_plan plan;
  plan.name = topic.name;
  plan.partitions = topic.num_partitions;
  plan.replication_factor = topic.replication_factor;
  for (const auto& one : topic.assignments) plan.assignments.emplace_back(one.partition_index, one.broker_ids);
  for (const auto& one : topic.configs) plan.configs.emplace_back(one.name, one.value);
  return plan;
}

void describe(call& one, const created_topic& created, result& out) {
  cluster_state& state = one.state();
  out.topic_id = created.id.is_zero() ? state.random_uuid() : created.id;  // a random id if no topic was created
  if (!may_use_topic(one, acl_operation::describe_configs, out.name)) {
    out.topic_config_error_code = static_cast<std::int16_t>(broker_errc::topic_authorization_failed);
    return;
  }
  out.num_partitions = created.partitions;
  out.replication_factor = created.replication_factor;
  auto& configs = out.configs.emplace();
  for (const auto& key : topic_config_keys()) {
    config_in_force now = state.topic_config(key, created.configs);
    configs.push_back({.name = std::string(key.name),
                       .value = std::move(now.value),
                       .config_source = static_cast<std::int8_t>(now.source),
                       .unknown_tagged_fields = {}});
  }
}

result create(call& one, const wanted_topic& topic, bool is_duplicate, bool validate_only) {
  refusal refused;
  created_topic created;
  // Before KIP-464, -1 is valid only with an assignment.
  const bool lacks_defaults = one.state().versions().name < "2.4" && topic.assignments.empty();
  if (one.forced_error() != broker_errc::none) {
    refused = {one.forced_error(), {}};
  } else if (!may(one, acl_operation::create, resource_type::cluster, whole_cluster) &&
             !may_use_topic(one, acl_operation::create, topic.name)) {
    refused = {broker_errc::topic_authorization_failed, "Authorization failed."};
  } else if (is_duplicate) {
    refused = {broker_errc::invalid_request, "Duplicate topic name."};
  } else if (lacks_defaults && topic.num_partitions == -1) {
    refused = {broker_errc::invalid_partitions, "Number of partitions must be larger than 0."};
  } else if (lacks_defaults && topic.replication_factor == -1) {
    refused = {broker_errc::invalid_replication_factor, "Replication factor must be larger than 0."};
  } else {
    refused = one.state().create_topic(plan_of(topic), validate_only, &created);
  }
  result out;
  out.name = topic.name;
  out.error_code = static_cast<std::int16_t>(refused.code);
  out.error_message.reset();
  if (!refused) {
    describe(one, created, out);
  } else if (!refused.message.empty()) {
    out.error_message = refused.message;
  }
  return out;
}

using deleted_topic = protocol::delete_topics_response::topic;

deleted_topic failed(std::optional<std::string> name, const uuid& id, broker_errc code, std::string message) {
  deleted_topic out;
  out.name = std::move(name);
  out.topic_id = id;
  out.error_code = static_cast<std::int16_t>(code);
  if (!message.empty()) out.error_message = std::move(message);
  return out;
}

deleted_topic remove(call& one, const std::optional<std::string>& name, const uuid& id) {
  if (one.forced_error() != broker_errc::none) return failed(name, id, one.forced_error(), {});
  if (!one.state().settings().topics_can_be_deleted) {
    const bool has_word = one.version() >= 3;  // older clients do not know the error
    return failed(name, id, has_word ? broker_errc::topic_deletion_disabled : broker_errc::invalid_request,
                  "Topic deletion is disabled.");
  }
  if (name && !id.is_zero()) {
    return failed(name, id, broker_errc::invalid_request, "You may not specify both topic name and topic id.");
  }
  if (!name && id.is_zero()) {
    return failed(name, id, broker_errc::invalid_request, "Neither topic name nor id were specified.");
  }
  const topic_state* found = name ? one.state().find_topic(*name) : one.state().find_topic(id);
  const bool may_delete = may(one, acl_operation::remove, resource_type::cluster, whole_cluster) ||
                          may_use_topic(one, acl_operation::remove, found ? found->name : name.value_or(std::string()));
  if (!may_delete) {
    return failed(name, id, broker_errc::topic_authorization_failed, "Topic authorization failed.");
  }
  if (!found) {
    return name ? failed(name, id, broker_errc::unknown_topic_or_partition,
                         "This server does not host this topic-partition.")
                : failed(name, id, broker_errc::unknown_topic_id, "This server does not host this topic ID.");
  }
  deleted_topic out;
  out.name = found->name;
  out.topic_id = found->id;
  one.state().delete_topic(*out.name);
  return out;
}

using grown_topic = protocol::create_partitions_request::topic;

refusal grow(call& one, const grown_topic& topic, bool is_duplicate, bool validate_only) {
  if (one.forced_error() != broker_errc::none) return {one.forced_error(), {}};
  if (is_duplicate) return {broker_errc::invalid_request, "Duplicate topic name."};
  if (!may_use_topic(one, acl_operation::alter, topic.name)) return {broker_errc::topic_authorization_failed, {}};
  std::optional<std::vector<std::vector<std::int32_t>>> replicas;
  if (topic.assignments) {
    replicas.emplace();
    for (const auto& assignment : *topic.assignments) replicas->push_back(assignment.broker_ids);
  }
  return one.state().add_partitions(topic.name, topic.count, replicas, validate_only);
}

}  // namespace

void handle_create_topics(call& one) {
  const auto& request = *one.as<protocol::create_topics_request>();
  std::map<std::string_view, std::size_t> counts;
  for (const auto& topic : request.topics) ++counts[topic.name];
  protocol::create_topics_response response;
  for (const auto& topic : request.topics) {
    std::size_t& count = counts[topic.name];
    if (count == 0) continue;  // answered already
    response.topics.push_back(create(one, topic, count > 1, request.validate_only));
    count = 0;
  }
  one.answer(std::move(response));
}

void handle_delete_topics(call& one) {
  const auto& request = *one.as<protocol::delete_topics_request>();
  protocol::delete_topics_response response;
  // How often the request names each topic. A topic that is named twice gets one answer, an error, and is not deleted.
  std::map<std::pair<std::optional<std::string>, uuid>, std::size_t> wanted;
  for (const auto& topic : request.topics) ++wanted[{topic.name, topic.topic_id}];
  for (const auto& name : request.topic_names) ++wanted[{name, uuid()}];
  const auto answer_once = [&](const std::optional<std::string>& name, const uuid& id) {
    const std::size_t count = std::exchange(wanted[{name, id}], 0);
    if (count == 0) return;
    const bool is_duplicate = count > 1 && one.forced_error() == broker_errc::none;
    response.responses.push_back(is_duplicate ? failed(name, id, broker_errc::invalid_request,
                                                       name ? "Duplicate topic name." : "Duplicate topic id.")
                                              : remove(one, name, id));
  };
  for (const auto& topic : request.topics) answer_once(topic.name, topic.topic_id);
  for (const auto& name : request.topic_names) answer_once(name, {});
  one.answer(std::move(response));
}

void handle_create_partitions(call& one) {
  const auto& request = *one.as<protocol::create_partitions_request>();
  std::map<std::string_view, std::size_t> counts;
  for (const auto& topic : request.topics) ++counts[topic.name];
  protocol::create_partitions_response response;
  for (const auto& topic : request.topics) {
    std::size_t& count = counts[topic.name];
    if (count == 0) continue;  // answered already
    const refusal refused = grow(one, topic, count > 1, request.validate_only);
    count = 0;
    auto& answered = response.results.emplace_back();
    answered.name = topic.name;
    refused.write_to(answered);
  }
  one.answer(std::move(response));
}

}  // namespace kafka::fake
