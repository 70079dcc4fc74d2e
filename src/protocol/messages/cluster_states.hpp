// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/messages/parts.hpp"
#include "protocol/schema.hpp"

namespace kafka::protocol {

struct describe_cluster_response;

/// Brokers or controllers of the cluster (KIP-700, KIP-919).
struct describe_cluster_request {
  static constexpr const char* name = "DescribeClusterRequest";
  static constexpr api_spec api{.key = api_key::describe_cluster, .versions = {0, 2}, .flexible_since = 0};
  using response = describe_cluster_response;

  bool include_cluster_authorized_operations = false;
  std::int8_t endpoint_type = 1;  // 1 brokers, 2 controllers
  bool include_fenced_brokers = false;
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("IncludeClusterAuthorizedOperations", self.include_cluster_authorized_operations);
    visit("EndpointType", self.endpoint_type, since(1), default_value(1));
    visit("IncludeFencedBrokers", self.include_fenced_brokers, since(2));
  }
};

struct describe_cluster_response {
  static constexpr const char* name = "DescribeClusterResponse";
  static constexpr api_spec api = describe_cluster_request::api;

  struct broker {
    std::int32_t broker_id = 0;
    std::string host{};
    std::int32_t port = 0;
    std::optional<std::string> rack{};
    bool is_fenced = false;
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("BrokerId", self.broker_id);
      visit("Host", self.host);
      visit("Port", self.port);
      visit("Rack", self.rack);
      visit("IsFenced", self.is_fenced, since(2));
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::int16_t error_code = 0;
  std::optional<std::string> error_message{};
  std::int8_t endpoint_type = 1;
  std::string cluster_id{};
  std::int32_t controller_id = -1;
  std::vector<broker> brokers{};
  std::int32_t cluster_authorized_operations = INT32_MIN;  // bits (KIP-430); INT32_MIN: not asked for
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms);
    visit("ErrorCode", self.error_code);
    visit("ErrorMessage", self.error_message);
    visit("EndpointType", self.endpoint_type, since(1), default_value(1));
    visit("ClusterId", self.cluster_id);
    visit("ControllerId", self.controller_id, default_value(-1));
    visit("Brokers", self.brokers);
    visit("ClusterAuthorizedOperations", self.cluster_authorized_operations, default_value(INT32_MIN));
  }
};

struct describe_quorum_response;

/// The controllers that replicate the cluster's metadata, and how far each of them is (KIP-595, KIP-836).
struct describe_quorum_request {
  static constexpr const char* name = "DescribeQuorumRequest";
  static constexpr api_spec api{.key = api_key::describe_quorum, .versions = {0, 2}, .flexible_since = 0};
  using response = describe_quorum_response;

  struct partition {
    std::int32_t partition_index = 0;
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) { visit("PartitionIndex", self.partition_index); }
  };

  using topic = topic_of_name<partition>;

  std::vector<topic> topics{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) { visit("Topics", self.topics); }
};

struct describe_quorum_response {
  static constexpr const char* name = "DescribeQuorumResponse";
  static constexpr api_spec api = describe_quorum_request::api;

  struct replica {
    std::int32_t replica_id = 0;
    uuid replica_directory_id{};
    std::int64_t log_end_offset = 0;             // -1: not known
    std::int64_t last_fetch_timestamp = -1;      // -1: the leader, or not known
    std::int64_t last_caught_up_timestamp = -1;  // -1: not known
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("ReplicaId", self.replica_id);
      visit("ReplicaDirectoryId", self.replica_directory_id, since(2));
      visit("LogEndOffset", self.log_end_offset);
      visit("LastFetchTimestamp", self.last_fetch_timestamp, since(1), default_value(-1), ignorable);
      visit("LastCaughtUpTimestamp", self.last_caught_up_timestamp, since(1), default_value(-1), ignorable);
    }
  };

  struct partition {
    std::int32_t partition_index = 0;
    std::int16_t error_code = 0;
    std::optional<std::string> error_message = std::string{};
    std::int32_t leader_id = 0;  // -1: not known
    std::int32_t leader_epoch = 0;
    std::int64_t high_watermark = 0;
    std::vector<replica> current_voters{};
    std::vector<replica> observers{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("PartitionIndex", self.partition_index);
      visit("ErrorCode", self.error_code);
      visit("ErrorMessage", self.error_message, since(2), empty_by_default, ignorable);
      visit("LeaderId", self.leader_id);
      visit("LeaderEpoch", self.leader_epoch);
      visit("HighWatermark", self.high_watermark);
      visit("CurrentVoters", self.current_voters);
      visit("Observers", self.observers);
    }
  };

  using topic = topic_of_name<partition>;

  struct listener {
    std::string name{};
    std::string host{};
    std::uint16_t port = 0;
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Name", self.name);
      visit("Host", self.host);
      visit("Port", self.port);
    }
  };

  struct node {
    std::int32_t node_id = 0;
    std::vector<listener> listeners{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("NodeId", self.node_id);
      visit("Listeners", self.listeners);
    }
  };

  std::int16_t error_code = 0;
  std::optional<std::string> error_message = std::string{};
  std::vector<topic> topics{};
  std::vector<node> nodes{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ErrorCode", self.error_code);
    visit("ErrorMessage", self.error_message, since(2), empty_by_default, ignorable);
    visit("Topics", self.topics);
    visit("Nodes", self.nodes, since(2));
  }
};

struct describe_log_dirs_response;

/// Disk use by log directory and partition.
struct describe_log_dirs_request {
  static constexpr const char* name = "DescribeLogDirsRequest";
  static constexpr api_spec api{.key = api_key::describe_log_dirs, .versions = {1, 5}, .flexible_since = 2};
  using response = describe_log_dirs_response;
  using topic_data = partitions_of_topic<std::int32_t>;

  std::optional<std::vector<topic_data>> topics = std::vector<topic_data>{};  // null: all
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) { visit("Topics", self.topics, empty_by_default); }
};

struct describe_log_dirs_response {
  static constexpr const char* name = "DescribeLogDirsResponse";
  static constexpr api_spec api = describe_log_dirs_request::api;

  struct partition {
    std::int32_t partition_index = 0;
    std::int64_t partition_size = 0;
    std::int64_t offset_lag = 0;  // how far the replica is behind
    bool is_future_key = false;   // a replica on its way to another directory
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("PartitionIndex", self.partition_index);
      visit("PartitionSize", self.partition_size);
      visit("OffsetLag", self.offset_lag);
      visit("IsFutureKey", self.is_future_key);
    }
  };

  using topic = named_topic<partition>;

  struct result {
    std::int16_t error_code = 0;
    std::string log_dir{};
    std::vector<topic> topics{};
    std::int64_t total_bytes = -1;   // of the volume; -1: not known (KIP-827)
    std::int64_t usable_bytes = -1;  // -1: not known
    bool is_cordoned = false;
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("ErrorCode", self.error_code);
      visit("LogDir", self.log_dir);
      visit("Topics", self.topics);
      visit("TotalBytes", self.total_bytes, since(4), default_value(-1), ignorable);
      visit("UsableBytes", self.usable_bytes, since(4), default_value(-1), ignorable);
      visit("IsCordoned", self.is_cordoned, since(5), ignorable);
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::int16_t error_code = 0;
  std::vector<result> results{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms);
    visit("ErrorCode", self.error_code, since(3), ignorable);
    visit("Results", self.results);
  }
};

}  // namespace kafka::protocol
