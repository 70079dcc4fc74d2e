// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/schema.hpp"

namespace kafka::protocol {

struct join_group_response;

/// Joins a classic consumer group; may wait as long as the rebalance takes.
struct join_group_request {
  static constexpr const char* name = "JoinGroupRequest";
  static constexpr api_spec api{.key = api_key::join_group, .versions = {0, 9}, .flexible_since = 6};
  using response = join_group_response;

  struct protocol {
    std::string name{};
    shared_bytes metadata{};  // consumer_protocol_subscription
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Name", self.name);
      visit("Metadata", self.metadata);
    }
  };

  std::string group_id{};
  std::int32_t session_timeout_ms = 0;
  // how long to wait for members to rejoin; version 0 uses the session timeout
  std::int32_t rebalance_timeout_ms = -1;
  std::string member_id{};                         // empty: a new member
  std::optional<std::string> group_instance_id{};  // static membership (KIP-345)
  std::string protocol_type{};                     // "consumer"
  std::vector<protocol> protocols{};               // in order of preference
  std::optional<std::string> reason{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("GroupId", self.group_id);
    visit("SessionTimeoutMs", self.session_timeout_ms);
    visit("RebalanceTimeoutMs", self.rebalance_timeout_ms, since(1), default_value(-1), ignorable);
    visit("MemberId", self.member_id);
    visit("GroupInstanceId", self.group_instance_id, since(5));
    visit("ProtocolType", self.protocol_type);
    visit("Protocols", self.protocols);
    visit("Reason", self.reason, since(8), ignorable);
  }
};

struct join_group_response {
  static constexpr const char* name = "JoinGroupResponse";
  static constexpr api_spec api = join_group_request::api;

  struct member {
    std::string member_id{};
    std::optional<std::string> group_instance_id{};
    shared_bytes metadata{};  // consumer_protocol_subscription
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("MemberId", self.member_id);
      visit("GroupInstanceId", self.group_instance_id, since(5), ignorable);
      visit("Metadata", self.metadata);
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::int16_t error_code = 0;
  std::int32_t generation_id = -1;
  std::optional<std::string> protocol_type{};
  std::optional<std::string> protocol_name = std::string{};
  std::string leader{};
  bool skip_assignment = false;  // a returning static leader keeps the old assignment (KIP-814)
  std::string member_id{};
  std::vector<member> members{};  // for the leader only
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms, since(2), ignorable);
    visit("ErrorCode", self.error_code);
    visit("GenerationId", self.generation_id, default_value(-1));
    visit("ProtocolType", self.protocol_type, since(7), ignorable);
    visit("ProtocolName", self.protocol_name, nullable_since(7), empty_by_default);
    visit("Leader", self.leader);
    visit("SkipAssignment", self.skip_assignment, since(9));
    visit("MemberId", self.member_id);
    visit("Members", self.members);
  }
};

struct sync_group_response;

/// Hands the leader's assignments to the members of a classic group.
struct sync_group_request {
  static constexpr const char* name = "SyncGroupRequest";
  static constexpr api_spec api{.key = api_key::sync_group, .versions = {0, 5}, .flexible_since = 4};
  using response = sync_group_response;

  struct member_assignment {
    std::string member_id{};
    shared_bytes assignment{};  // consumer_protocol_assignment
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("MemberId", self.member_id);
      visit("Assignment", self.assignment);
    }
  };

  std::string group_id{};
  std::int32_t generation_id = 0;
  std::string member_id{};
  std::optional<std::string> group_instance_id{};  // static membership (KIP-345)
  std::optional<std::string> protocol_type{};
  std::optional<std::string> protocol_name{};
  std::vector<member_assignment> assignments{};  // from the leader only
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("GroupId", self.group_id);
    visit("GenerationId", self.generation_id);
    visit("MemberId", self.member_id);
    visit("GroupInstanceId", self.group_instance_id, since(3));
    visit("ProtocolType", self.protocol_type, since(5), ignorable);
    visit("ProtocolName", self.protocol_name, since(5), ignorable);
    visit("Assignments", self.assignments);
  }
};

struct sync_group_response {
  static constexpr const char* name = "SyncGroupResponse";
  static constexpr api_spec api = sync_group_request::api;

  std::int32_t throttle_time_ms = 0;
  std::int16_t error_code = 0;
  std::optional<std::string> protocol_type{};
  std::optional<std::string> protocol_name{};
  shared_bytes assignment{};  // consumer_protocol_assignment
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms, since(1), ignorable);
    visit("ErrorCode", self.error_code);
    visit("ProtocolType", self.protocol_type, since(5), ignorable);
    visit("ProtocolName", self.protocol_name, since(5), ignorable);
    visit("Assignment", self.assignment);
  }
};

struct heartbeat_response;

/// Keeps a classic group member alive and tells it of rebalances.
struct heartbeat_request {
  static constexpr const char* name = "HeartbeatRequest";
  static constexpr api_spec api{.key = api_key::heartbeat, .versions = {0, 4}, .flexible_since = 4};
  using response = heartbeat_response;

  std::string group_id{};
  std::int32_t generation_id = 0;
  std::string member_id{};
  std::optional<std::string> group_instance_id{};  // static membership (KIP-345)
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("GroupId", self.group_id);
    visit("GenerationId", self.generation_id);
    visit("MemberId", self.member_id);
    visit("GroupInstanceId", self.group_instance_id, since(3));
  }
};

struct heartbeat_response {
  static constexpr const char* name = "HeartbeatResponse";
  static constexpr api_spec api = heartbeat_request::api;

  std::int32_t throttle_time_ms = 0;
  std::int16_t error_code = 0;
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms, since(1), ignorable);
    visit("ErrorCode", self.error_code);
  }
};

struct leave_group_response;

/// Leaves a classic group at once; several static members since 3 (KIP-345).
struct leave_group_request {
  static constexpr const char* name = "LeaveGroupRequest";
  static constexpr api_spec api{.key = api_key::leave_group, .versions = {0, 5}, .flexible_since = 4};
  using response = leave_group_response;

  struct member {
    std::string member_id{};
    std::optional<std::string> group_instance_id{};
    std::optional<std::string> reason{};  // for the log of the broker (KIP-800)
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("MemberId", self.member_id);
      visit("GroupInstanceId", self.group_instance_id);
      visit("Reason", self.reason, since(5), ignorable);
    }
  };

  std::string group_id{};
  std::string member_id{};
  std::vector<member> members{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("GroupId", self.group_id);
    visit("MemberId", self.member_id, until(2));
    visit("Members", self.members, since(3));
  }
};

struct leave_group_response {
  static constexpr const char* name = "LeaveGroupResponse";
  static constexpr api_spec api = leave_group_request::api;

  struct member {
    std::string member_id{};
    std::optional<std::string> group_instance_id = std::string{};
    std::int16_t error_code = 0;
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("MemberId", self.member_id);
      visit("GroupInstanceId", self.group_instance_id, empty_by_default);
      visit("ErrorCode", self.error_code);
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::int16_t error_code = 0;
  std::vector<member> members{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms, since(1), ignorable);
    visit("ErrorCode", self.error_code);
    visit("Members", self.members, since(3));
  }
};

}  // namespace kafka::protocol
