// SPDX-License-Identifier: Apache-2.0
// DescribeShareGroupOffsets, 0 and 1; 1 adds the lag (KIP-1226). AlterShareGroupOffsets and DeleteShareGroupOffsets, 0,
// for groups without members.
#include "protocol/messages/share_offsets.hpp"

#include "fake/handlers.hpp"
#include "fake/handlers/groups.hpp"

namespace kafka::fake {

namespace {

using described_share_topics = std::vector<protocol::describe_share_group_offsets_request::topic>;

described_share_topics initialized_topics(call& one, const std::string& name) {
  described_share_topics out;
  share_group* const group = one.state().shares().find(name);
  if (!group) return out;
  for (const auto& [key, partition] : group->partitions()) {
    const std::string& topic = one.state().find_topic(key.first)->name;
    if (!may_use_topic(one, acl_operation::describe, topic)) continue;
    if (out.empty() || out.back().topic_name != topic) out.push_back({topic});
    out.back().partitions.push_back(key.second);
  }
  return out;
}

/// Null if the response says why the group cannot be changed.
template <class Response>
share_group* idle_share_group(call& one, const std::string& name, acl_operation operation, bool creates,
                              Response& out) {
  refusal refused{refusal_of_share_group(one, name, operation)};
  if (!refused) refused = one.state().shares().require(name, creates);
  share_group* const group = one.state().shares().find(name);
  if (!refused && !group->members().empty()) refused = {broker_errc::non_empty_group, "The group is not empty."};
  refused.write_to(out);
  return refused ? nullptr : group;
}

}  // namespace

void handle_describe_share_group_offsets(call& one) {
  protocol::describe_share_group_offsets_response response;
  for (const auto& asked : one.as<protocol::describe_share_group_offsets_request>()->groups) {
    auto& group = response.groups.emplace_back();
    group.group_id = asked.group_id;
    group.error_code = number_of(refusal_of_share_group(one, asked.group_id, acl_operation::describe));
    if (group.error_code != 0) continue;
    for (const auto& wanted : asked.topics.value_or(initialized_topics(one, asked.group_id))) {
      const bool is_allowed = may_use_topic(one, acl_operation::describe, wanted.topic_name);
      const topic_state* const topic =
          is_allowed ? one.state().find_topic(std::string_view(wanted.topic_name)) : nullptr;
      group.topics.push_back({wanted.topic_name, topic ? topic->id : uuid()});
      for (const std::int32_t index : wanted.partitions) {
        share_partition* const shared = topic ? one.state().shares().find(asked.group_id, {topic->id, index}) : nullptr;
        group.topics.back().partitions.push_back(
            {index, shared ? shared->stored_start() : -1, 0, shared ? shared->lag() : -1,
             number_of(is_allowed ? broker_errc::none : broker_errc::topic_authorization_failed)});
      }
    }
  }
  one.answer(std::move(response));
}

void handle_alter_share_group_offsets(call& one) {
  const auto& request = *one.as<protocol::alter_share_group_offsets_request>();
  protocol::alter_share_group_offsets_response response;
  share_group* const group = idle_share_group(one, request.group_id, acl_operation::read, true, response);
  if (!group) return one.answer(std::move(response));
  for (const auto& wanted : request.topics) {
    topic_state* const topic = one.state().find_topic(std::string_view(wanted.topic_name));
    response.responses.push_back({wanted.topic_name, topic ? topic->id : uuid()});
    for (const auto& part : wanted.partitions) {
      broker_errc code = broker_errc::none;
      if (!may_use_topic(one, acl_operation::read, wanted.topic_name)) {
        code = broker_errc::topic_authorization_failed;
      } else if (!topic || !topic->find_partition(part.partition_index)) {
        code = broker_errc::unknown_topic_or_partition;
      } else {
        group->set_start({topic->id, part.partition_index}, part.start_offset);
      }
      response.responses.back().partitions.push_back({part.partition_index, number_of(code)});
    }
  }
  one.answer(std::move(response));
}

void handle_delete_share_group_offsets(call& one) {
  const auto& request = *one.as<protocol::delete_share_group_offsets_request>();
  protocol::delete_share_group_offsets_response response;
  share_group* const group = idle_share_group(one, request.group_id, acl_operation::remove, false, response);
  if (!group) return one.answer(std::move(response));
  for (const auto& wanted : request.topics) {
    const topic_state* const topic = one.state().find_topic(std::string_view(wanted.topic_name));
    auto& out = response.responses.emplace_back();
    out.topic_name = wanted.topic_name;
    if (!may_use_topic(one, acl_operation::read, wanted.topic_name)) {
      out.error_code = number_of(broker_errc::topic_authorization_failed);
    } else if (topic && group->forget_topic(topic->id)) {
      out.topic_id = topic->id;
    } else {
      out.error_code = number_of(broker_errc::unknown_topic_or_partition);
    }
  }
  one.answer(std::move(response));
}

}  // namespace kafka::fake
