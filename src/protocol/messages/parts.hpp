// SPDX-License-Identifier: Apache-2.0
// What several messages have in common.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/schema.hpp"

namespace kafka::protocol {

/// A topic by its name, and what is said of its partitions.
template <class Part>
struct named_topic {
  std::string name{};
  std::vector<Part> partitions{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("Name", self.name);
    visit("Partitions", self.partitions);
  }
};

/// The same by the id of the topic.
template <class Part>
struct topic_by_id {
  uuid topic_id{};
  std::vector<Part> partitions{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("TopicId", self.topic_id);
    visit("Partitions", self.partitions);
  }
};

/// The same in messages that call the name Topic.
template <class Part>
struct partitions_of_topic {
  std::string topic{};
  std::vector<Part> partitions{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("Topic", self.topic);
    visit("Partitions", self.partitions);
  }
};

/// The same in messages that call it TopicName.
template <class Part>
struct topic_of_name {
  std::string topic_name{};
  std::vector<Part> partitions{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("TopicName", self.topic_name);
    visit("Partitions", self.partitions);
  }
};

/// Partitions of a topic of which nothing else is said.
struct topic_indexes {
  std::string name{};
  std::vector<std::int32_t> partition_indexes{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("Name", self.name);
    visit("PartitionIndexes", self.partition_indexes);
  }
};

/// How something ended for one partition.
struct partition_result {
  std::int32_t partition_index = 0;
  std::int16_t error_code = 0;
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("PartitionIndex", self.partition_index);
    visit("ErrorCode", self.error_code);
  }
};

/// What a member of a group is to read.
template <class Part>
struct assigned_topics {
  std::vector<Part> topic_partitions{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) { visit("TopicPartitions", self.topic_partitions); }
};

/// A setting and its new value; null: the default.
struct config_value {
  std::string name{};
  std::optional<std::string> value = std::string{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("Name", self.name);
    visit("Value", self.value, empty_by_default);
  }
};

/// Who leads a partition now, told by a broker that does not lead it any more, to save a round of Metadata (KIP-951).
struct leader_id_and_epoch {
  std::int32_t leader_id = -1;     // -1: not known
  std::int32_t leader_epoch = -1;  // -1: not known
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("LeaderId", self.leader_id, default_value(-1));
    visit("LeaderEpoch", self.leader_epoch, default_value(-1));
  }
};

/// Where that leader is (KIP-951).
struct node_endpoint {
  std::int32_t node_id = 0;
  std::string host{};
  std::int32_t port = 0;
  std::optional<std::string> rack{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("NodeId", self.node_id);
    visit("Host", self.host);
    visit("Port", self.port);
    visit("Rack", self.rack);
  }
};

}  // namespace kafka::protocol
