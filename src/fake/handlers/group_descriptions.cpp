// SPDX-License-Identifier: Apache-2.0
// DescribeGroups, 0 to 6: classic groups. 3 adds authorized operations, 4 static members. Since 6, a missing group is
// an error (KIP-1043). Before, it has the state Dead.
//
// ConsumerGroupDescribe, 0 and 1 (KIP-848): groups of the new protocol. 1 adds the protocol of each member.
//
// ShareGroupDescribe, 1 (KIP-932). StreamsGroupDescribe, 0 and 1 (KIP-1071): this cluster has no such groups.
#include "fake/handlers.hpp"

#include "fake/handlers/access.hpp"
#include "fake/handlers/group_operations.hpp"
#include "fake/handlers/groups.hpp"
#include "protocol/messages/group_descriptions.hpp"
#include "protocol/messages/streams_group_describe.hpp"

namespace kafka::fake {

namespace {

using described = protocol::describe_groups_response::group;

constexpr std::int16_t not_found_since = 6;

described describe(call& one, const std::string& name) {
  described out;
  out.group_id = name;
  const broker_errc refused = refusal_of_group(one, name, acl_operation::describe);
  out.error_code = number_of(refused);
  if (refused != broker_errc::none) return out;
  const classic_group* group = one.state().groups().find_classic(name);
  if (!group) {
    out.group_state = name_of(classic_phase::dead);
    if (one.version() < not_found_since) return out;
    out.error_code = number_of(broker_errc::group_id_not_found);
    out.error_message =
        "Group " + name + (one.state().groups().exists(name) ? " is not a classic group." : " not found.");
    return out;
  }
  out.group_state = name_of(group->phase());
  out.protocol_type = group->protocol_type();
  const bool is_stable = group->phase() == classic_phase::stable;
  // Metadata and assignments of members are meaningful only while the group is stable.
  if (is_stable) out.protocol_data = group->protocol().value_or("");
  for (const auto& [id, member] : group->members()) {
    auto& added = out.members.emplace_back();
    added.member_id = id;
    added.group_instance_id = member.instance_id;
    added.client_id = member.client_id;
    added.client_host = client_host;
    if (!is_stable) continue;
    added.member_metadata = member.metadata(out.protocol_data);
    added.member_assignment = member.assignment;
  }
  return out;
}

using coordinated = protocol::consumer_group_describe_response;

constexpr std::int8_t consumer_member_type = 1;

/// Leaves out partitions of deleted topics, because their names are not known.
coordinated::member_assignment with_names(cluster_state& state, const partition_set& partitions) {
  coordinated::member_assignment out;
  for (const auto& [id, index] : partitions) {
    const topic_state* topic = state.find_topic(id);
    if (!topic) continue;
    auto& topics = out.topic_partitions;
    if (topics.empty() || topics.back().topic_id != id) {
      auto& added = topics.emplace_back();
      added.topic_id = id;
      added.topic_name = topic->name;
    }
    topics.back().partitions.push_back(index);
  }
  return out;
}

coordinated::group describe_coordinated(call& one, const std::string& name) {
  coordinated::group out;
  out.group_id = name;
  const broker_errc refused = refusal_of_group(one, name, acl_operation::describe);
  out.error_code = number_of(refused);
  if (refused != broker_errc::none) return out;
  if (name.empty()) {
    out.error_code = number_of(broker_errc::invalid_group_id);
    return out;
  }
  const consumer_group* group = one.state().groups().find_consumer(name);
  if (!group) {
    out.error_code = number_of(broker_errc::group_id_not_found);
    const bool exists = one.state().groups().exists(name);
    out.error_message = "Group " + name + (exists ? " is not a consumer group." : " not found.");
    return out;
  }
  out.group_state = group->phase_name();
  out.group_epoch = group->epoch();
  out.assignment_epoch = group->assignment_epoch();
  out.assignor_name = group->assignor();
  for (const auto& [id, member] : group->members()) {
    auto& added = out.members.emplace_back();
    added.member_id = id;
    added.instance_id = member.instance_id;
    added.rack_id = member.rack_id;
    added.member_epoch = member.epoch;
    added.client_id = member.client_id;
    added.client_host = client_host;
    added.subscribed_topic_names.assign(member.topics.begin(), member.topics.end());
    added.subscribed_topic_regex = member.regex;
    added.assignment = with_names(one.state(), member.assigned);
    added.target_assignment = with_names(one.state(), group->target(id));
    added.member_type = consumer_member_type;
  }
  return out;
}

}  // namespace

void handle_describe_groups(call& one) {
  const auto& request = *one.as<protocol::describe_groups_request>();
  protocol::describe_groups_response response;
  for (const auto& name : request.groups) {
    described group = describe(one, name);
    if (request.include_authorized_operations && group.error_code == 0)
      group.authorized_operations = group_operations(one);
    response.groups.push_back(std::move(group));
  }
  one.answer(std::move(response));
}

void handle_consumer_group_describe(call& one) {
  const auto& request = *one.as<protocol::consumer_group_describe_request>();
  coordinated response;
  for (const auto& name : request.group_ids) {
    auto group = describe_coordinated(one, name);
    if (request.include_authorized_operations && group.error_code == 0)
      group.authorized_operations = group_operations(one);
    response.groups.push_back(std::move(group));
  }
  one.answer(std::move(response));
}

void handle_share_group_describe(call& one) {
  const auto& request = *one.as<protocol::share_group_describe_request>();
  protocol::share_group_describe_response response;
  for (const std::string& name : request.group_ids) {
    auto& out = response.groups.emplace_back();
    out.group_id = name;
    refusal refused{refusal_of_share_group(one, name, acl_operation::describe)};
    if (!refused) refused = one.state().shares().require(name, false);
    refused.write_to(out);
    if (refused) continue;
    const share_group& group = *one.state().shares().find(name);
    out.group_state = group.phase_name();
    out.group_epoch = out.assignment_epoch = group.epoch();
    out.assignor_name = "simple";
    if (request.include_authorized_operations) out.authorized_operations = group_operations(one);
    for (const auto& [id, member] : group.members()) {
      out.members.push_back({id,
                             member.rack,
                             member.epoch,
                             member.client_id,
                             std::string(client_host),
                             {member.topics.begin(), member.topics.end()},
                             with_names(one.state(), member.assigned)});
    }
  }
  one.answer(std::move(response));
}

void handle_streams_group_describe(call& one) {
  protocol::streams_group_describe_response response;
  for (const std::string& id : one.as<protocol::streams_group_describe_request>()->group_ids) {
    broker_errc code = one.forced_error();
    if (code == broker_errc::none && !may(one, acl_operation::describe, resource_type::group, id))
      code = broker_errc::group_authorization_failed;
    auto& group = response.groups.emplace_back();
    group.group_id = id;
    if (code == broker_errc::none) {
      code = broker_errc::group_id_not_found;
      group.error_message = "Group " + id + " not found.";
    }
    group.error_code = static_cast<std::int16_t>(code);
  }
  one.answer(std::move(response));
}

}  // namespace kafka::fake
