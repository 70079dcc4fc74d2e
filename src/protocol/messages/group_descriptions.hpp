// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/messages/parts.hpp"
#include "protocol/schema.hpp"

namespace kafka::protocol {

/// A group whose coordinator assigns the partitions.
template <class Part>
struct coordinated_group {
  std::int16_t error_code = 0;
  std::optional<std::string> error_message{};
  std::string group_id{};
  std::string group_state{};
  std::int32_t group_epoch = 0;
  std::int32_t assignment_epoch = 0;
  std::string assignor_name{};
  std::vector<Part> members{};
  std::int32_t authorized_operations = INT32_MIN;  // bits (KIP-430); INT32_MIN: not asked for
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ErrorCode", self.error_code);
    visit("ErrorMessage", self.error_message);
    visit("GroupId", self.group_id);
    visit("GroupState", self.group_state);
    visit("GroupEpoch", self.group_epoch);
    visit("AssignmentEpoch", self.assignment_epoch);
    visit("AssignorName", self.assignor_name);
    visit("Members", self.members);
    visit("AuthorizedOperations", self.authorized_operations, default_value(INT32_MIN));
  }
};

/// A topic by both its id and its name.
struct identified_topic {
  uuid topic_id{};
  std::string topic_name{};
  std::vector<std::int32_t> partitions{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("TopicId", self.topic_id);
    visit("TopicName", self.topic_name);
    visit("Partitions", self.partitions);
  }
};

struct describe_groups_response;

/// State and members of classic groups.
struct describe_groups_request {
  static constexpr const char* name = "DescribeGroupsRequest";
  static constexpr api_spec api{.key = api_key::describe_groups, .versions = {0, 6}, .flexible_since = 5};
  using response = describe_groups_response;

  std::vector<std::string> groups{};
  bool include_authorized_operations = false;
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("Groups", self.groups);
    visit("IncludeAuthorizedOperations", self.include_authorized_operations, since(3));
  }
};

struct describe_groups_response {
  static constexpr const char* name = "DescribeGroupsResponse";
  static constexpr api_spec api = describe_groups_request::api;

  struct member {
    std::string member_id{};
    std::optional<std::string> group_instance_id{};
    std::string client_id{};
    std::string client_host{};
    shared_bytes member_metadata{};    // consumer_protocol_subscription
    shared_bytes member_assignment{};  // consumer_protocol_assignment
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("MemberId", self.member_id);
      visit("GroupInstanceId", self.group_instance_id, since(4), ignorable);
      visit("ClientId", self.client_id);
      visit("ClientHost", self.client_host);
      visit("MemberMetadata", self.member_metadata);
      visit("MemberAssignment", self.member_assignment);
    }
  };

  struct group {
    std::int16_t error_code = 0;
    std::optional<std::string> error_message{};
    std::string group_id{};
    std::string group_state{};
    std::string protocol_type{};
    std::string protocol_data{};  // the assignor
    std::vector<member> members{};
    std::int32_t authorized_operations = INT32_MIN;  // bits (KIP-430); INT32_MIN: not asked for
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("ErrorCode", self.error_code);
      visit("ErrorMessage", self.error_message, since(6));
      visit("GroupId", self.group_id);
      visit("GroupState", self.group_state);
      visit("ProtocolType", self.protocol_type);
      visit("ProtocolData", self.protocol_data);
      visit("Members", self.members);
      visit("AuthorizedOperations", self.authorized_operations, since(3), default_value(INT32_MIN));
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<group> groups{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms, since(1), ignorable);
    visit("Groups", self.groups);
  }
};

struct consumer_group_describe_response;

/// State and members of new-protocol groups (KIP-848).
struct consumer_group_describe_request {
  static constexpr const char* name = "ConsumerGroupDescribeRequest";
  static constexpr api_spec api{.key = api_key::consumer_group_describe, .versions = {0, 1}, .flexible_since = 0};
  using response = consumer_group_describe_response;

  std::vector<std::string> group_ids{};
  bool include_authorized_operations = false;
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("GroupIds", self.group_ids);
    visit("IncludeAuthorizedOperations", self.include_authorized_operations);
  }
};

struct consumer_group_describe_response {
  static constexpr const char* name = "ConsumerGroupDescribeResponse";
  static constexpr api_spec api = consumer_group_describe_request::api;

  using topic = identified_topic;
  using member_assignment = assigned_topics<topic>;

  struct member {
    std::string member_id{};
    std::optional<std::string> instance_id{};
    std::optional<std::string> rack_id{};
    std::int32_t member_epoch = 0;
    std::string client_id{};
    std::string client_host{};
    std::vector<std::string> subscribed_topic_names{};
    std::optional<std::string> subscribed_topic_regex{};
    member_assignment assignment{};
    member_assignment target_assignment{};
    std::int8_t member_type = -1;  // -1 unknown, 0 classic, 1 consumer
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("MemberId", self.member_id);
      visit("InstanceId", self.instance_id);
      visit("RackId", self.rack_id);
      visit("MemberEpoch", self.member_epoch);
      visit("ClientId", self.client_id);
      visit("ClientHost", self.client_host);
      visit("SubscribedTopicNames", self.subscribed_topic_names);
      visit("SubscribedTopicRegex", self.subscribed_topic_regex);
      visit("Assignment", self.assignment);
      visit("TargetAssignment", self.target_assignment);
      visit("MemberType", self.member_type, since(1), default_value(-1), ignorable);
    }
  };

  using group = coordinated_group<member>;

  std::int32_t throttle_time_ms = 0;
  std::vector<group> groups{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms);
    visit("Groups", self.groups);
  }
};

struct share_group_describe_response;

/// State and members of share groups (KIP-932).
struct share_group_describe_request {
  static constexpr const char* name = "ShareGroupDescribeRequest";
  static constexpr api_spec api{.key = api_key::share_group_describe, .versions = {1, 1}, .flexible_since = 0};
  using response = share_group_describe_response;

  std::vector<std::string> group_ids{};
  bool include_authorized_operations = false;
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("GroupIds", self.group_ids);
    visit("IncludeAuthorizedOperations", self.include_authorized_operations);
  }
};

struct share_group_describe_response {
  static constexpr const char* name = "ShareGroupDescribeResponse";
  static constexpr api_spec api = share_group_describe_request::api;

  using topic = identified_topic;
  using member_assignment = assigned_topics<topic>;

  struct member {
    std::string member_id{};
    std::optional<std::string> rack_id{};
    std::int32_t member_epoch = 0;
    std::string client_id{};
    std::string client_host{};
    std::vector<std::string> subscribed_topic_names{};
    member_assignment assignment{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("MemberId", self.member_id);
      visit("RackId", self.rack_id);
      visit("MemberEpoch", self.member_epoch);
      visit("ClientId", self.client_id);
      visit("ClientHost", self.client_host);
      visit("SubscribedTopicNames", self.subscribed_topic_names);
      visit("Assignment", self.assignment);
    }
  };

  using group = coordinated_group<member>;

  std::int32_t throttle_time_ms = 0;
  std::vector<group> groups{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms);
    visit("Groups", self.groups);
  }
};

}  // namespace kafka::protocol
