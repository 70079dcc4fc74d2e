// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/messages/parts.hpp"
#include "protocol/schema.hpp"

namespace kafka::protocol {

template <class Part>
struct share_offsets_topic {
  std::string topic_name{};
  uuid topic_id{};
  std::vector<Part> partitions{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("TopicName", self.topic_name);
    visit("TopicId", self.topic_id);
    visit("Partitions", self.partitions);
  }
};

struct describe_share_group_offsets_response;

/// Start offsets of share groups (KIP-932).
struct describe_share_group_offsets_request {
  static constexpr const char* name = "DescribeShareGroupOffsetsRequest";
  static constexpr api_spec api{.key = api_key::describe_share_group_offsets, .versions = {0, 1}, .flexible_since = 0};
  using response = describe_share_group_offsets_response;
  using topic = topic_of_name<std::int32_t>;

  struct group {
    std::string group_id{};
    std::optional<std::vector<topic>> topics = std::vector<topic>{};  // null: all
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("GroupId", self.group_id);
      visit("Topics", self.topics, empty_by_default);
    }
  };

  std::vector<group> groups{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) { visit("Groups", self.groups); }
};

struct describe_share_group_offsets_response {
  static constexpr const char* name = "DescribeShareGroupOffsetsResponse";
  static constexpr api_spec api = describe_share_group_offsets_request::api;

  struct partition {
    std::int32_t partition_index = 0;
    std::int64_t start_offset = 0;  // -1: not known
    std::int32_t leader_epoch = 0;
    std::int64_t lag = -1;  // -1: not known (KIP-1226)
    std::int16_t error_code = 0;
    std::optional<std::string> error_message{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("PartitionIndex", self.partition_index);
      visit("StartOffset", self.start_offset);
      visit("LeaderEpoch", self.leader_epoch);
      visit("Lag", self.lag, since(1), default_value(-1), ignorable);
      visit("ErrorCode", self.error_code);
      visit("ErrorMessage", self.error_message);
    }
  };

  using topic = share_offsets_topic<partition>;

  struct group {
    std::string group_id{};
    std::vector<topic> topics{};
    std::int16_t error_code = 0;
    std::optional<std::string> error_message{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("GroupId", self.group_id);
      visit("Topics", self.topics);
      visit("ErrorCode", self.error_code);
      visit("ErrorMessage", self.error_message);
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<group> groups{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms);
    visit("Groups", self.groups);
  }
};

struct alter_share_group_offsets_response;

/// Sets the start offsets of a share group without members.
struct alter_share_group_offsets_request {
  static constexpr const char* name = "AlterShareGroupOffsetsRequest";
  static constexpr api_spec api{.key = api_key::alter_share_group_offsets, .versions = {0, 0}, .flexible_since = 0};
  using response = alter_share_group_offsets_response;

  struct partition {
    std::int32_t partition_index = 0;
    std::int64_t start_offset = 0;
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("PartitionIndex", self.partition_index);
      visit("StartOffset", self.start_offset);
    }
  };

  using topic = topic_of_name<partition>;

  std::string group_id{};
  std::vector<topic> topics{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("GroupId", self.group_id);
    visit("Topics", self.topics);
  }
};

struct alter_share_group_offsets_response {
  static constexpr const char* name = "AlterShareGroupOffsetsResponse";
  static constexpr api_spec api = alter_share_group_offsets_request::api;

  struct partition {
    std::int32_t partition_index = 0;
    std::int16_t error_code = 0;
    std::optional<std::string> error_message{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("PartitionIndex", self.partition_index);
      visit("ErrorCode", self.error_code);
      visit("ErrorMessage", self.error_message);
    }
  };

  using topic = share_offsets_topic<partition>;

  std::int32_t throttle_time_ms = 0;
  std::int16_t error_code = 0;
  std::optional<std::string> error_message{};
  std::vector<topic> responses{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms);
    visit("ErrorCode", self.error_code);
    visit("ErrorMessage", self.error_message);
    visit("Responses", self.responses);
  }
};

struct delete_share_group_offsets_response;

/// Makes a share group without members forget whole topics.
struct delete_share_group_offsets_request {
  static constexpr const char* name = "DeleteShareGroupOffsetsRequest";
  static constexpr api_spec api{.key = api_key::delete_share_group_offsets, .versions = {0, 0}, .flexible_since = 0};
  using response = delete_share_group_offsets_response;

  struct topic {
    std::string topic_name{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) { visit("TopicName", self.topic_name); }
  };

  std::string group_id{};
  std::vector<topic> topics{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("GroupId", self.group_id);
    visit("Topics", self.topics);
  }
};

struct delete_share_group_offsets_response {
  static constexpr const char* name = "DeleteShareGroupOffsetsResponse";
  static constexpr api_spec api = delete_share_group_offsets_request::api;

  struct topic {
    std::string topic_name{};
    uuid topic_id{};
    std::int16_t error_code = 0;
    std::optional<std::string> error_message{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("TopicName", self.topic_name);
      visit("TopicId", self.topic_id);
      visit("ErrorCode", self.error_code);
      visit("ErrorMessage", self.error_message);
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::int16_t error_code = 0;
  std::optional<std::string> error_message{};
  std::vector<topic> responses{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms);
    visit("ErrorCode", self.error_code);
    visit("ErrorMessage", self.error_message);
    visit("Responses", self.responses);
  }
};

}  // namespace kafka::protocol
