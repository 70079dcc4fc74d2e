// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/messages/parts.hpp"
#include "protocol/schema.hpp"

namespace kafka::protocol {

/// A topic by its name, and since version 10 by its id.
template <class Part>
struct offsets_topic {
  std::string name{};
  uuid topic_id{};
  std::vector<Part> partitions{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("Name", self.name, until(9), ignorable);
    visit("TopicId", self.topic_id, since(10), ignorable);
    visit("Partitions", self.partitions);
  }
};

struct offset_commit_response;

/// Stores a group's offsets; topic ids since 10 (KIP-848).
struct offset_commit_request {
  static constexpr const char* name = "OffsetCommitRequest";
  static constexpr api_spec api{.key = api_key::offset_commit, .versions = {2, 10}, .flexible_since = 8};
  using response = offset_commit_response;

  struct partition {
    std::int32_t partition_index = 0;
    std::int64_t committed_offset = 0;         // of the next record to read
    std::int32_t committed_leader_epoch = -1;  // -1: not known
    std::optional<std::string> committed_metadata = std::string{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("PartitionIndex", self.partition_index);
      visit("CommittedOffset", self.committed_offset);
      visit("CommittedLeaderEpoch", self.committed_leader_epoch, since(6), default_value(-1), ignorable);
      visit("CommittedMetadata", self.committed_metadata, empty_by_default);
    }
  };

  using topic = offsets_topic<partition>;

  std::string group_id{};
  std::int32_t generation_id_or_member_epoch = -1;  // -1: not a member, a plain store of offsets
  std::string member_id{};
  std::optional<std::string> group_instance_id{};
  std::int64_t retention_time_ms = -1;  // -1: as long as the broker's configuration says
  std::vector<topic> topics{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("GroupId", self.group_id);
    visit("GenerationIdOrMemberEpoch", self.generation_id_or_member_epoch, default_value(-1), ignorable);
    visit("MemberId", self.member_id, ignorable);
    visit("GroupInstanceId", self.group_instance_id, since(7));
    visit("RetentionTimeMs", self.retention_time_ms, until(4), default_value(-1), ignorable);
    visit("Topics", self.topics);
  }
};

struct offset_commit_response {
  static constexpr const char* name = "OffsetCommitResponse";
  static constexpr api_spec api = offset_commit_request::api;

  using partition = partition_result;
  using topic = offsets_topic<partition>;

  std::int32_t throttle_time_ms = 0;
  std::vector<topic> topics{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms, since(3), ignorable);
    visit("Topics", self.topics);
  }
};

struct offset_fetch_response;

/// A group's stored offsets; several groups at once since 8 (KIP-709), topic ids since 10.
struct offset_fetch_request {
  static constexpr const char* name = "OffsetFetchRequest";
  static constexpr api_spec api{.key = api_key::offset_fetch, .versions = {1, 10}, .flexible_since = 6};
  using response = offset_fetch_response;
  using topic = topic_indexes;

  struct group_topic {
    std::string name{};
    uuid topic_id{};
    std::vector<std::int32_t> partition_indexes{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Name", self.name, until(9), ignorable);
      visit("TopicId", self.topic_id, since(10), ignorable);
      visit("PartitionIndexes", self.partition_indexes);
    }
  };

  struct group {
    std::string group_id{};
    std::optional<std::string> member_id{};
    std::int32_t member_epoch = -1;  // -1: not a member of a new-protocol group
    // null: all topics of the group
    std::optional<std::vector<group_topic>> topics = std::vector<group_topic>{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("GroupId", self.group_id);
      visit("MemberId", self.member_id, since(9), ignorable);
      visit("MemberEpoch", self.member_epoch, since(9), default_value(-1), ignorable);
      visit("Topics", self.topics, empty_by_default);
    }
  };

  std::string group_id{};
  std::optional<std::vector<topic>> topics = std::vector<topic>{};  // null: all topics of the group
  std::vector<group> groups{};
  bool require_stable = false;  // wait out pending transactions (KIP-447)
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("GroupId", self.group_id, until(7));
    visit("Topics", self.topics, until(7), nullable_since(2), empty_by_default);
    visit("Groups", self.groups, since(8));
    visit("RequireStable", self.require_stable, since(7));
  }
};

struct offset_fetch_response {
  static constexpr const char* name = "OffsetFetchResponse";
  static constexpr api_spec api = offset_fetch_request::api;

  struct partition {
    std::int32_t partition_index = 0;
    std::int64_t committed_offset = 0;         // -1: nothing committed
    std::int32_t committed_leader_epoch = -1;  // -1: not known
    std::optional<std::string> metadata = std::string{};
    std::int16_t error_code = 0;
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("PartitionIndex", self.partition_index);
      visit("CommittedOffset", self.committed_offset);
      visit("CommittedLeaderEpoch", self.committed_leader_epoch, since(5), default_value(-1), ignorable);
      visit("Metadata", self.metadata, empty_by_default);
      visit("ErrorCode", self.error_code);
    }
  };

  using topic = named_topic<partition>;

  struct group_partition {
    std::int32_t partition_index = 0;
    std::int64_t committed_offset = 0;         // -1: nothing committed
    std::int32_t committed_leader_epoch = -1;  // -1: not known
    std::optional<std::string> metadata = std::string{};
    std::int16_t error_code = 0;
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("PartitionIndex", self.partition_index);
      visit("CommittedOffset", self.committed_offset);
      visit("CommittedLeaderEpoch", self.committed_leader_epoch, default_value(-1), ignorable);
      visit("Metadata", self.metadata, empty_by_default);
      visit("ErrorCode", self.error_code);
    }
  };

  using group_topic = offsets_topic<group_partition>;

  struct group {
    std::string group_id{};
    std::vector<group_topic> topics{};
    std::int16_t error_code = 0;
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("GroupId", self.group_id);
      visit("Topics", self.topics);
      visit("ErrorCode", self.error_code);
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<topic> topics{};
  std::int16_t error_code = 0;
  std::vector<group> groups{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms, since(3), ignorable);
    visit("Topics", self.topics, until(7));
    visit("ErrorCode", self.error_code, since(2), until(7), ignorable);
    visit("Groups", self.groups, since(8));
  }
};

struct offset_delete_response;

/// Deletes stored offsets of a group (KIP-496).
struct offset_delete_request {
  static constexpr const char* name = "OffsetDeleteRequest";
  static constexpr api_spec api{.key = api_key::offset_delete, .versions = {0, 0}};
  using response = offset_delete_response;

  struct partition {
    std::int32_t partition_index = 0;

    static constexpr void fields(auto& self, auto& visit) { visit("PartitionIndex", self.partition_index); }
  };

  struct topic {
    std::string name{};
    std::vector<partition> partitions{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Name", self.name);
      visit("Partitions", self.partitions);
    }
  };

  std::string group_id{};
  std::vector<topic> topics{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("GroupId", self.group_id);
    visit("Topics", self.topics);
  }
};

struct offset_delete_response {
  static constexpr const char* name = "OffsetDeleteResponse";
  static constexpr api_spec api = offset_delete_request::api;

  struct partition {
    std::int32_t partition_index = 0;
    std::int16_t error_code = 0;

    static constexpr void fields(auto& self, auto& visit) {
      visit("PartitionIndex", self.partition_index);
      visit("ErrorCode", self.error_code);
    }
  };

  struct topic {
    std::string name{};
    std::vector<partition> partitions{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Name", self.name);
      visit("Partitions", self.partitions);
    }
  };

  std::int16_t error_code = 0;
  std::int32_t throttle_time_ms = 0;
  std::vector<topic> topics{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ErrorCode", self.error_code);
    visit("ThrottleTimeMs", self.throttle_time_ms, ignorable);
    visit("Topics", self.topics);
  }
};

}  // namespace kafka::protocol
