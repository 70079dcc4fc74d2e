// SPDX-License-Identifier: Apache-2.0
// describe_groups: each kind of group has a request of its own. The kind is not known beforehand, so a group is
// requested as one kind after the other, the frequent ones first, until a coordinator knows it.
#include <algorithm>

#include "client/admin/coordinated_operation.hpp"
#include "group/member_bytes.hpp"
#include "protocol/messages/group_descriptions.hpp"
#include "protocol/messages/streams_group_describe.hpp"

namespace kafka::client {

namespace {

using classic_response = protocol::describe_groups_response;
using consumer_response = protocol::consumer_group_describe_response;
using share_response = protocol::share_group_describe_response;
using streams_response = protocol::streams_group_describe_response;

constexpr std::string_view of_consumers = "consumer";

template <class Assignment>
std::vector<topic_partition> partitions_of(const Assignment& reported) {
  std::vector<topic_partition> out;
  for (const auto& topic : reported.topic_partitions) {
    for (const std::int32_t partition : topic.partitions) out.push_back({topic.topic_name, partition});
  }
  std::sort(out.begin(), out.end());
  return out;
}

/// What the members of consumer, share and streams groups have in common.
template <class Member>
described_member member_with_epoch(const Member& member) {
  described_member out;
  out.member_id = member.member_id;
  out.rack = member.rack_id;
  out.client_id = member.client_id;
  out.host = member.client_host;
  out.epoch = member.member_epoch;
  return out;
}

described_member member_of(const consumer_response::member& member) {
  described_member out = member_with_epoch(member);
  out.instance_id = member.instance_id;
  out.topics = member.subscribed_topic_names;
  out.assignment = partitions_of(member.assignment);
  out.target = partitions_of(member.target_assignment);
  out.is_classic = member.member_type == 0;
  return out;
}

described_member member_of(const share_response::member& member) {
  described_member out = member_with_epoch(member);
  out.topics = member.subscribed_topic_names;
  out.assignment = partitions_of(member.assignment);
  return out;
}

/// Members of such groups have tasks, not partitions.
described_member member_of(const streams_response::member& member) {
  described_member out = member_with_epoch(member);
  out.instance_id = member.instance_id;
  out.is_classic = member.is_classic;
  return out;
}

described_member member_of(const classic_response::member& member, bool of_consumer_group) {
  described_member out;
  out.member_id = member.member_id;
  out.instance_id = member.group_instance_id;
  out.client_id = member.client_id;
  out.host = member.client_host;
  if (!of_consumer_group) return out;  // other kinds of groups have formats of their own
  member_assignment read;
  if (error bad = group::read_assignment(member.member_assignment, read)) {
    out.failure = bad.with_context("member " + member.member_id);
  } else {
    out.assignment = std::move(read.partitions);
    std::sort(out.assignment.begin(), out.assignment.end());
  }
  const subscribed_member subscribed =
      group::read_subscription(member.member_id, member.group_instance_id, member.member_metadata);
  out.rack = subscribed.rack;
  out.topics.assign(subscribed.topics.begin(), subscribed.topics.end());
  return out;
}

class groups_description : public coordinated_operation {
 public:
  explicit groups_description(const std::vector<std::string>& groups)
      : coordinated_operation(groups),
        reported_(groups.size()),
        forms_(groups.size(), form::consumer),
        missing_(groups.size()) {
    // Only a classic group can have the empty name.
    for (std::size_t item = 0; item < size(); ++item) {
      if (group(item).empty()) forms_[item] = form::classic;
    }
  }

  std::vector<group_description> result(const error& unfinished) {
    for (std::size_t item = 0; item < size(); ++item) {
      reported_[item].group_id = group(item);
      reported_[item].failure = outcome(item, unfinished);
    }
    return std::move(reported_);
  }

 private:
  /// In the order in which they are tried.
  enum class form : std::uint8_t { consumer, classic, share, streams };

  /// The items have one coordinator, but their groups may be of several kinds. One kind is requested at a time.
  [[nodiscard]] form form_of(const items& asked) const {
    form first = form::streams;
    for (const std::size_t item : asked) first = std::min(first, forms_[item]);
    return first;
  }

  question ask(const items& asked) override {
    const form now = form_of(asked);
    std::vector<std::string> names;
    for (const std::size_t item : asked) {
      if (forms_[item] == now) names.push_back(group(item));
    }
    switch (now) {
      case form::consumer:
        return {remote(protocol::consumer_group_describe_request{.group_ids = std::move(names)})};
      case form::classic:
        return {protocol::describe_groups_request{.groups = std::move(names)}};
      case form::share:
        return {remote(protocol::share_group_describe_request{.group_ids = std::move(names)})};
      case form::streams:
        break;
    }
    return {remote(protocol::streams_group_describe_request{.group_ids = std::move(names)})};
  }

  void on_answer(reply& answer, const items& asked) override {
    const form now = form_of(asked);
    if (auto* classic = get_if<classic_response>(&answer.response)) {
      for (auto& group : classic->groups) on_classic(group, answer.broker, asked);
    } else if (auto* consumer = response_to<protocol::consumer_group_describe_request>(answer.response)) {
      for (auto& group : consumer->groups) on_consumer(group, answer.broker, asked);
    } else if (auto* share = response_to<protocol::share_group_describe_request>(answer.response)) {
      for (auto& group : share->groups) on_modern(group, "ShareGroupDescribe", group_type::share, answer.broker, asked);
    } else if (auto* streams = response_to<protocol::streams_group_describe_request>(answer.response)) {
      for (auto& group : streams->groups)
        on_modern(group, "StreamsGroupDescribe", group_type::streams, answer.broker, asked);
    }
    for (const std::size_t item : asked) {
      if (forms_[item] != now) go_on(item);
    }
  }

  bool finds_another_way(const items& asked) override {
    const form now = form_of(asked);
    for (const std::size_t item : asked) {
      if (forms_[item] == now)
        try_next(item, {client_errc::unsupported_version, "the coordinator cannot describe the group"});
    }
    return true;
  }

  /// The group is not of the kind that was requested.
  void try_next(std::size_t item, const error& why) {
    // What classic groups answer says it best, because every broker knows them.
    if (forms_[item] == form::classic) missing_[item] = why;
    if (forms_[item] == form::streams || group(item).empty()) return complete(item, missing_[item]);
    forms_[item] = static_cast<form>(static_cast<std::uint8_t>(forms_[item]) + 1);
  }

  /// Whether the coordinator knows the group as one of this kind, and told what is asked for.
  template <class Group>
  bool is_reported(std::size_t item, const Group& reported, const char* request, const std::string& broker) {
    const auto code = static_cast<broker_errc>(reported.error_code);
    const std::string context = context_of(request, broker, reported.group_id, reported.error_message);
    // unsupported_version: the broker supports such groups, but the cluster has not enabled them.
    if (code == broker_errc::group_id_not_found || code == broker_errc::unsupported_version) {
      try_next(item, {code, context});
      return false;
    }
    return served(item, reported.error_code, context);
  }

  template <class Group>
  group_description* describe(const Group& reported, const char* request, group_type type, const std::string& broker,
                              const items& asked) {
    const std::size_t item = find(asked, reported.group_id);
    if (item == size() || !is_reported(item, reported, request, broker)) return nullptr;
    group_description& out = reported_[item];
    out.type = type;
    out.state = parse_group_state(reported.group_state).value_or(group_state::unknown);
    out.coordinator = coordinator(item);
    complete(item);
    return &out;
  }

  template <class Group>
  group_description* on_modern(const Group& reported, const char* request, group_type type, const std::string& broker,
                               const items& asked) {
    group_description* out = describe(reported, request, type, broker, asked);
    if (!out) return nullptr;
    out->protocol_type = to_string(type);
    out->epoch = reported.group_epoch;
    out->assignment_epoch = reported.assignment_epoch;
    if constexpr (requires { out->assignor = reported.assignor_name; }) out->assignor = reported.assignor_name;
    for (const auto& member : reported.members) out->members.push_back(member_of(member));
    return out;
  }

  void on_consumer(const consumer_response::group& group, const std::string& broker, const items& asked) {
    on_modern(group, "ConsumerGroupDescribe", group_type::consumer, broker, asked);
  }

  void on_classic(const classic_response::group& group, const std::string& broker, const items& asked) {
    const std::size_t item = find(asked, group.group_id);
    // Brokers before 4.0 have no error for a group that does not exist (KIP-1043).
    if (item != size() && group.error_code == 0 && parse_group_state(group.group_state) == group_state::dead) {
      return try_next(item, {broker_errc::group_id_not_found,
                             context_of("DescribeGroups", broker, group.group_id, group.error_message)});
    }
    group_description* out = describe(group, "DescribeGroups", group_type::classic, broker, asked);
    if (!out) return;
    out->protocol_type = group.protocol_type;
    out->assignor = group.protocol_data;
    const bool of_consumer_group = group.protocol_type == of_consumers;
    for (const auto& member : group.members) out->members.push_back(member_of(member, of_consumer_group));
  }

  std::vector<group_description> reported_;
  std::vector<form> forms_;
  /// By item: why there is no classic group of this name.
  std::vector<error> missing_;
};

}  // namespace

admin_call<std::vector<group_description>> admin_calls::describe_groups(std::vector<std::string> groups) {
  return prepare<groups_description>(std::move(groups));
}

}  // namespace kafka::client

std::vector<kafka::group_description> kafka::admin::describe_groups(const std::vector<std::string>& groups) {
  return run(client::admin_calls::describe_groups(groups));
}
std::vector<kafka::group_description> kafka::admin::describe_groups(const std::vector<std::string>& groups,
                                                                    error& failure) {
  return run(client::admin_calls::describe_groups(groups), &failure);
}
