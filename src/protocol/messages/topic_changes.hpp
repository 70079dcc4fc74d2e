// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/messages/parts.hpp"
#include "protocol/schema.hpp"

namespace kafka::protocol {

struct create_topics_response;

/// Creates topics.
struct create_topics_request {
  static constexpr const char* name = "CreateTopicsRequest";
  static constexpr api_spec api{.key = api_key::create_topics, .versions = {2, 7}, .flexible_since = 5};
  using response = create_topics_response;

  struct replica_assignment {
    std::int32_t partition_index = 0;
    std::vector<std::int32_t> broker_ids{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("PartitionIndex", self.partition_index);
      visit("BrokerIds", self.broker_ids);
    }
  };

  using config = config_value;

  struct topic {
    std::string name{};
    std::int32_t num_partitions = 0;      // -1: given by assignments, or by the broker (KIP-464)
    std::int16_t replication_factor = 0;  // -1: given by assignments, or by the broker (KIP-464)
    std::vector<replica_assignment> assignments{};
    std::vector<config> configs{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Name", self.name);
      visit("NumPartitions", self.num_partitions);
      visit("ReplicationFactor", self.replication_factor);
      visit("Assignments", self.assignments);
      visit("Configs", self.configs);
    }
  };

  std::vector<topic> topics{};
  std::int32_t timeout_ms = 60000;
  bool validate_only = false;  // check, create nothing
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("Topics", self.topics);
    visit("timeoutMs", self.timeout_ms, default_value(60000));
    visit("validateOnly", self.validate_only);
  }
};

struct create_topics_response {
  static constexpr const char* name = "CreateTopicsResponse";
  static constexpr api_spec api = create_topics_request::api;

  struct config {
    std::string name{};
    std::optional<std::string> value = std::string{};
    bool read_only = false;
    std::int8_t config_source = -1;  // as in describe_configs
    bool is_sensitive = false;
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Name", self.name);
      visit("Value", self.value, empty_by_default);
      visit("ReadOnly", self.read_only);
      visit("ConfigSource", self.config_source, default_value(-1), ignorable);
      visit("IsSensitive", self.is_sensitive);
    }
  };

  struct topic {
    std::string name{};
    uuid topic_id{};
    std::int16_t error_code = 0;
    std::optional<std::string> error_message = std::string{};
    std::int16_t topic_config_error_code = 0;  // why there are no configs (KIP-525)
    std::int32_t num_partitions = -1;          // -1: not known
    std::int16_t replication_factor = -1;      // -1: not known
    std::optional<std::vector<config>> configs = std::vector<config>{};
    tagged_fields unknown_tagged_fields{};

    static constexpr bool has_tagged_fields = true;
    static constexpr void fields(auto& self, auto& visit) {
      visit("Name", self.name);
      visit("TopicId", self.topic_id, since(7), ignorable);
      visit("ErrorCode", self.error_code);
      visit("ErrorMessage", self.error_message, empty_by_default, ignorable);
      visit("TopicConfigErrorCode", self.topic_config_error_code, since(5), tagged(0), ignorable);
      visit("NumPartitions", self.num_partitions, since(5), default_value(-1), ignorable);
      visit("ReplicationFactor", self.replication_factor, since(5), default_value(-1), ignorable);
      visit("Configs", self.configs, since(5), empty_by_default, ignorable);
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<topic> topics{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms, ignorable);
    visit("Topics", self.topics);
  }
};

struct delete_topics_response;

/// Deletes topics by name, or by id since 6 (KIP-516).
struct delete_topics_request {
  static constexpr const char* name = "DeleteTopicsRequest";
  static constexpr api_spec api{.key = api_key::delete_topics, .versions = {1, 6}, .flexible_since = 4};
  using response = delete_topics_response;

  struct topic {
    std::optional<std::string> name{};  // null: by id
    uuid topic_id{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Name", self.name);
      visit("TopicId", self.topic_id);
    }
  };

  std::vector<topic> topics{};
  std::vector<std::string> topic_names{};  // before 6
  std::int32_t timeout_ms = 0;             // how long to wait for the deletion to finish
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("Topics", self.topics, since(6));
    visit("TopicNames", self.topic_names, until(5), ignorable);
    visit("TimeoutMs", self.timeout_ms);
  }
};

struct delete_topics_response {
  static constexpr const char* name = "DeleteTopicsResponse";
  static constexpr api_spec api = delete_topics_request::api;

  struct topic {
    std::optional<std::string> name = std::string{};  // null: an id nobody knows
    uuid topic_id{};
    std::int16_t error_code = 0;
    std::optional<std::string> error_message{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Name", self.name, nullable_since(6), empty_by_default);
      visit("TopicId", self.topic_id, since(6), ignorable);
      visit("ErrorCode", self.error_code);
      visit("ErrorMessage", self.error_message, since(5), ignorable);
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<topic> responses{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms, ignorable);
    visit("Responses", self.responses);
  }
};

struct create_partitions_response;

/// Raises the number of partitions of topics.
struct create_partitions_request {
  static constexpr const char* name = "CreatePartitionsRequest";
  static constexpr api_spec api{.key = api_key::create_partitions, .versions = {0, 3}, .flexible_since = 2};
  using response = create_partitions_response;

  struct assignment {
    std::vector<std::int32_t> broker_ids{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) { visit("BrokerIds", self.broker_ids); }
  };

  struct topic {
    std::string name{};
    std::int32_t count = 0;  // the new total
    // of the new partitions; null: by the broker
    std::optional<std::vector<assignment>> assignments = std::vector<assignment>{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Name", self.name);
      visit("Count", self.count);
      visit("Assignments", self.assignments, empty_by_default);
    }
  };

  std::vector<topic> topics{};
  std::int32_t timeout_ms = 0;
  bool validate_only = false;
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("Topics", self.topics);
    visit("TimeoutMs", self.timeout_ms);
    visit("ValidateOnly", self.validate_only);
  }
};

struct create_partitions_response {
  static constexpr const char* name = "CreatePartitionsResponse";
  static constexpr api_spec api = create_partitions_request::api;

  struct result {
    std::string name{};
    std::int16_t error_code = 0;
    std::optional<std::string> error_message{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Name", self.name);
      visit("ErrorCode", self.error_code);
      visit("ErrorMessage", self.error_message);
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::vector<result> results{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms);
    visit("Results", self.results);
  }
};

}  // namespace kafka::protocol
