// SPDX-License-Identifier: Apache-2.0
// OffsetCommit, 2 to 10. 7 adds static members (KIP-345). Since 9, the generation may be the member epoch of the new
// protocol (KIP-848). Since 10, topics are named by id.
//
// OffsetFetch, 1 to 10.
// - Since 2, null topics ask for all offsets of the group, and an error for the whole group is at the top of the
//   response. Before, it is at each partition.
// - 7 adds require_stable: a partition with an offset in an open transaction gets UNSTABLE_OFFSET_COMMIT (KIP-447).
// - 8 adds requests for several groups (KIP-709), 9 the member that sends the request (KIP-848), 10 topic ids.
// A missing group is no error. It has no offsets.
//
// OffsetDelete, 0 (KIP-496): deletes offsets of topics that no member subscribes to.
#include "fake/handlers.hpp"

#include <map>

#include "fake/cluster_state.hpp"
#include "fake/handlers/groups.hpp"
#include "fake/handlers/offsets.hpp"
#include "protocol/messages/group_offsets.hpp"

namespace kafka::fake {

namespace {

using protocol::offset_commit_request;

constexpr std::int16_t offsets_by_id_since = 10;

/// How long the offsets of the request are kept; empty: as long as the brokers' configuration says.
std::optional<std::chrono::milliseconds> retention_of(const offset_commit_request& request) {
  if (request.retention_time_ms < 0) return std::nullopt;
  return std::chrono::milliseconds(request.retention_time_ms);
}

broker_errc refusal_of(call& one, const offset_commit_request& request) {
  const broker_errc refused = refusal_of_consumer_group(one, request.group_id);
  if (refused != broker_errc::none) return refused;
  return one.state().groups().commit(
      request.group_id, {request.generation_id_or_member_epoch, request.member_id, &request.group_instance_id},
      partitions_of(one.state(), request, one.version() >= offsets_by_id_since), one.version(), one.now());
}

using protocol::offset_fetch_request;
using protocol::offset_fetch_response;

constexpr std::int16_t group_error_since = 2;
constexpr std::int16_t groups_since = 8;

/// A request for the offsets of one group.
struct question {
  call& one;
  const std::string& group;
  bool require_stable;
};

template <class Partition>
Partition answer_partition(const question& asked, const std::string& topic, std::int32_t partition,
                           broker_errc refused = broker_errc::none) {
  const group_offsets& offsets = asked.one.state().offsets();
  Partition out;
  out.partition_index = partition;
  out.committed_offset = -1;
  broker_errc code = refused;
  if (code == broker_errc::none && !may_use_topic(asked.one, acl_operation::describe, topic)) {
    code = broker_errc::topic_authorization_failed;
  }
  if (code == broker_errc::none && asked.require_stable && offsets.is_pending(asked.group, {topic, partition})) {
    code = broker_errc::unstable_offset_commit;
  }
  out.error_code = static_cast<std::int16_t>(code);
  const committed_offset* stored = offsets.find(asked.group, {topic, partition});
  if (code != broker_errc::none || !stored) return out;
  out.committed_offset = stored->offset;
  out.committed_leader_epoch = stored->leader_epoch;
  out.metadata = stored->metadata.value_or(std::string());
  return out;
}

/// All offsets of the group, by topic.
template <class Topic, class Partition>
std::vector<Topic> answer_all(const question& asked) {
  std::vector<Topic> out;
  for (const auto& [key, stored] : asked.one.state().offsets().all(asked.group)) {
    if (out.empty() || out.back().name != key.first) out.emplace_back().name = key.first;
    out.back().partitions.push_back(answer_partition<Partition>(asked, key.first, key.second));
  }
  return out;
}

offset_fetch_response::group answer_group(const question& asked, const offset_fetch_request::group& wanted) {
  using topic = offset_fetch_response::group_topic;
  using partition = offset_fetch_response::group_partition;
  cluster_state& state = asked.one.state();
  const bool by_id = asked.one.version() >= offsets_by_id_since;
  offset_fetch_response::group out;
  out.group_id = wanted.group_id;
  broker_errc refused = refusal_of_consumer_group(asked.one, asked.group, acl_operation::describe);
  if (refused == broker_errc::none) refused = state.groups().fetch(asked.group, wanted.member_id, wanted.member_epoch);
  out.error_code = static_cast<std::int16_t>(refused);
  if (refused != broker_errc::none) return out;
  if (!wanted.topics) {
    out.topics = answer_all<topic, partition>(asked);
    for (auto& one : out.topics) {
      const topic_state* known = state.find_topic(std::string_view(one.name));
      if (known) one.topic_id = known->id;
    }
    return out;
  }
  for (const auto& one : *wanted.topics) {
    const topic_state* known = by_id ? state.find_topic(one.topic_id) : nullptr;
    const broker_errc code = by_id && !known ? broker_errc::unknown_topic_id : broker_errc::none;
    auto& answered = out.topics.emplace_back();
    answered.name = known ? known->name : one.name;
    answered.topic_id = one.topic_id;
    for (const std::int32_t index : one.partition_indexes) {
      answered.partitions.push_back(answer_partition<partition>(asked, answered.name, index, code));
    }
  }
  return out;
}

void answer_one_group(const question& asked, const offset_fetch_request& request, offset_fetch_response& response) {
  using topic = offset_fetch_response::topic;
  using partition = offset_fetch_response::partition;
  const broker_errc refused = refusal_of_consumer_group(asked.one, asked.group, acl_operation::describe);
  const bool whole = asked.one.version() >= group_error_since;
  if (whole) response.error_code = static_cast<std::int16_t>(refused);
  if (refused != broker_errc::none && whole) return;
  if (!request.topics) {
    response.topics = answer_all<topic, partition>(asked);
    return;
  }
  for (const auto& one : *request.topics) {
    auto& answered = response.topics.emplace_back();
    answered.name = one.name;
    for (const std::int32_t index : one.partition_indexes) {
      answered.partitions.push_back(answer_partition<partition>(asked, one.name, index, refused));
    }
  }
}

/// If the members of a group are not consumers, the coordinator does not know their subscriptions.
broker_errc check(group_coordinator& groups, const std::string& name) {
  if (name.empty()) return broker_errc::invalid_group_id;
  if (!groups.exists(name)) return broker_errc::group_id_not_found;
  const classic_group* classic = groups.find_classic(name);
  const bool opaque = classic && !classic->is_empty() && !classic->is_of_consumers();
  return opaque ? broker_errc::non_empty_group : broker_errc::none;
}

}  // namespace

void handle_offset_commit(call& one) {
  const auto& request = *one.as<offset_commit_request>();
  cluster_state& state = one.state();
  const broker_errc refused = refusal_of(one, request);
  const bool by_id = one.version() >= offsets_by_id_since;
  protocol::offset_commit_response response;
  for (const auto& topic : request.topics) {
    topic_state* known = by_id ? state.find_topic(topic.topic_id) : state.find_topic(std::string_view(topic.name));
    auto& answered = response.topics.emplace_back();
    answered.name = topic.name;
    answered.topic_id = topic.topic_id;
    for (const auto& wanted : topic.partitions) {
      broker_errc code = refused;
      if (code == broker_errc::none && by_id && !known) code = broker_errc::unknown_topic_id;
      if (code == broker_errc::none && !may_use_topic(one, acl_operation::read, known ? known->name : topic.name)) {
        code = broker_errc::topic_authorization_failed;
      }
      if (code == broker_errc::none && !(known && known->find_partition(wanted.partition_index))) {
        code = broker_errc::unknown_topic_or_partition;
      }
      if (code == broker_errc::none &&
          is_too_large(wanted.committed_metadata, state.settings().offset_metadata_bytes_max)) {
        code = broker_errc::offset_metadata_too_large;
      }
      if (code == broker_errc::none) {
        state.offsets().commit(request.group_id, {known->name, wanted.partition_index},
                               {wanted.committed_offset, wanted.committed_leader_epoch, wanted.committed_metadata},
                               one.now(), retention_of(request));
      }
      answered.partitions.push_back({wanted.partition_index, static_cast<std::int16_t>(code), {}});
    }
  }
  one.answer(std::move(response));
}

void handle_offset_fetch(call& one) {
  const auto& request = *one.as<offset_fetch_request>();
  offset_fetch_response response;
  if (one.version() >= groups_since) {
    for (const auto& wanted : request.groups) {
      response.groups.push_back(answer_group({one, wanted.group_id, request.require_stable}, wanted));
    }
  } else {
    answer_one_group({one, request.group_id, request.require_stable}, request, response);
  }
  one.answer(std::move(response));
}

void handle_offset_delete(call& one) {
  const auto& request = *one.as<protocol::offset_delete_request>();
  cluster_state& state = one.state();
  protocol::offset_delete_response response;
  broker_errc refused = refusal_of_consumer_group(one, request.group_id, acl_operation::remove);
  if (refused == broker_errc::none) refused = check(state.groups(), request.group_id);
  response.error_code = number_of(refused);
  if (refused != broker_errc::none) return one.answer(std::move(response));
  for (const auto& topic : request.topics) {
    const bool subscribed = state.groups().is_subscribed(request.group_id, topic.name);
    auto& answered = response.topics.emplace_back();
    answered.name = topic.name;
    for (const auto& wanted : topic.partitions) {
      broker_errc code = broker_errc::none;
      if (!may_use_topic(one, acl_operation::read, topic.name)) {
        code = broker_errc::topic_authorization_failed;
      } else if (!state.find_partition(topic.name, wanted.partition_index)) {
        code = broker_errc::unknown_topic_or_partition;
      } else if (subscribed) {
        code = broker_errc::group_subscribed_to_topic;
      } else {
        state.offsets().forget(request.group_id, {topic.name, wanted.partition_index});
      }
      answered.partitions.push_back({wanted.partition_index, number_of(code)});
    }
  }
  one.answer(std::move(response));
}

}  // namespace kafka::fake
