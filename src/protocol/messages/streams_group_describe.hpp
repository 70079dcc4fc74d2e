// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/schema.hpp"

namespace kafka::protocol {

struct streams_group_describe_response;

/// State and members of groups of Kafka Streams (KIP-1071).
struct streams_group_describe_request {
  static constexpr const char* name = "StreamsGroupDescribeRequest";
  static constexpr api_spec api{.key = api_key::streams_group_describe, .versions = {0, 1}, .flexible_since = 0};
  using response = streams_group_describe_response;

  std::vector<std::string> group_ids{};
  bool include_authorized_operations = false;
  bool include_topology_description = false;
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("GroupIds", self.group_ids);
    visit("IncludeAuthorizedOperations", self.include_authorized_operations);
    visit("IncludeTopologyDescription", self.include_topology_description, since(1));
  }
};

struct streams_group_describe_response {
  static constexpr const char* name = "StreamsGroupDescribeResponse";
  static constexpr api_spec api = streams_group_describe_request::api;

  struct key_value {
    std::string key{};
    std::string value{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Key", self.key);
      visit("Value", self.value);
    }
  };

  struct topic_info {
    std::string name{};
    std::int32_t partitions = 0;
    std::int16_t replication_factor = 0;
    std::vector<key_value> topic_configs{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Name", self.name);
      visit("Partitions", self.partitions);
      visit("ReplicationFactor", self.replication_factor);
      visit("TopicConfigs", self.topic_configs);
    }
  };

  struct subtopology {
    std::string subtopology_id{};
    std::vector<std::string> source_topics{};
    std::vector<std::string> repartition_sink_topics{};
    std::vector<topic_info> state_changelog_topics{};
    std::vector<topic_info> repartition_source_topics{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("SubtopologyId", self.subtopology_id);
      visit("SourceTopics", self.source_topics);
      visit("RepartitionSinkTopics", self.repartition_sink_topics);
      visit("StateChangelogTopics", self.state_changelog_topics);
      visit("RepartitionSourceTopics", self.repartition_source_topics);
    }
  };

  struct topology_data {
    std::int32_t epoch = 0;
    std::optional<std::vector<subtopology>> subtopologies{};  // null: source topics are missing or do not fit
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Epoch", self.epoch);
      visit("Subtopologies", self.subtopologies);
    }
  };

  struct endpoint {
    std::string host{};
    std::uint16_t port = 0;
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Host", self.host);
      visit("Port", self.port);
    }
  };

  struct task_offset {
    std::string subtopology_id{};
    std::int32_t partition = 0;
    std::int64_t offset = 0;
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("SubtopologyId", self.subtopology_id);
      visit("Partition", self.partition);
      visit("Offset", self.offset);
    }
  };

  struct task_ids {
    std::string subtopology_id{};
    std::vector<std::int32_t> partitions{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("SubtopologyId", self.subtopology_id);
      visit("Partitions", self.partitions);
    }
  };

  struct member_assignment {
    std::vector<task_ids> active_tasks{};
    std::vector<task_ids> standby_tasks{};
    std::vector<task_ids> warmup_tasks{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("ActiveTasks", self.active_tasks);
      visit("StandbyTasks", self.standby_tasks);
      visit("WarmupTasks", self.warmup_tasks);
    }
  };

  struct member {
    std::string member_id{};
    std::int32_t member_epoch = 0;
    std::optional<std::string> instance_id{};
    std::optional<std::string> rack_id{};
    std::string client_id{};
    std::string client_host{};
    std::int32_t topology_epoch = 0;
    std::string process_id{};
    std::optional<endpoint> user_endpoint{};
    std::vector<key_value> client_tags{};
    std::vector<task_offset> task_offsets{};
    std::vector<task_offset> task_end_offsets{};
    member_assignment assignment{};
    member_assignment target_assignment{};
    bool is_classic = false;
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("MemberId", self.member_id);
      visit("MemberEpoch", self.member_epoch);
      visit("InstanceId", self.instance_id);
      visit("RackId", self.rack_id);
      visit("ClientId", self.client_id);
      visit("ClientHost", self.client_host);
      visit("TopologyEpoch", self.topology_epoch);
      visit("ProcessId", self.process_id);
      visit("UserEndpoint", self.user_endpoint);
      visit("ClientTags", self.client_tags);
      visit("TaskOffsets", self.task_offsets);
      visit("TaskEndOffsets", self.task_end_offsets);
      visit("Assignment", self.assignment);
      visit("TargetAssignment", self.target_assignment);
      visit("IsClassic", self.is_classic);
    }
  };

  /// A processing node.
  struct topology_node {
    std::string name{};
    std::int8_t node_type = 0;  // 1 source, 2 processor, 3 sink
    std::vector<std::string> source_topics{};
    std::optional<std::string> sink_topic{};
    std::vector<std::string> stores{};
    std::vector<std::string> successors{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Name", self.name);
      visit("NodeType", self.node_type);
      visit("SourceTopics", self.source_topics);
      visit("SinkTopic", self.sink_topic);
      visit("Stores", self.stores);
      visit("Successors", self.successors);
    }
  };

  struct described_subtopology {
    std::string subtopology_id{};
    std::vector<topology_node> nodes{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("SubtopologyId", self.subtopology_id);
      visit("Nodes", self.nodes);
    }
  };

  struct global_store {
    topology_node source{};
    topology_node processor{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Source", self.source);
      visit("Processor", self.processor);
    }
  };

  struct described_topology {
    std::vector<described_subtopology> subtopologies{};
    std::vector<global_store> global_stores{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Subtopologies", self.subtopologies);
      visit("GlobalStores", self.global_stores);
    }
  };

  struct group {
    std::int16_t error_code = 0;
    std::optional<std::string> error_message{};
    std::string group_id{};
    std::string group_state{};
    std::int32_t group_epoch = 0;
    std::int32_t assignment_epoch = 0;
    std::optional<topology_data> topology{};
    std::vector<member> members{};
    std::int32_t authorized_operations = INT32_MIN;  // bits (KIP-430); INT32_MIN: not asked for
    std::optional<described_topology> topology_description{};
    std::int8_t topology_description_status = 0;  // 0 not asked for, 1 not stored, 2 error, 3 there
    std::optional<std::string> assignor_name{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("ErrorCode", self.error_code);
      visit("ErrorMessage", self.error_message);
      visit("GroupId", self.group_id);
      visit("GroupState", self.group_state);
      visit("GroupEpoch", self.group_epoch);
      visit("AssignmentEpoch", self.assignment_epoch);
      visit("Topology", self.topology);
      visit("Members", self.members);
      visit("AuthorizedOperations", self.authorized_operations, default_value(INT32_MIN));
      visit("TopologyDescription", self.topology_description, since(1));
      visit("TopologyDescriptionStatus", self.topology_description_status, since(1));
      visit("AssignorName", self.assignor_name, since(1), ignorable);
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

}  // namespace kafka::protocol
