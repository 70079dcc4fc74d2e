// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/messages/parts.hpp"
#include "protocol/schema.hpp"

namespace kafka::protocol {

struct elect_leaders_response;

/// Elects preferred or unclean leaders.
struct elect_leaders_request {
  static constexpr const char* name = "ElectLeadersRequest";
  static constexpr api_spec api{.key = api_key::elect_leaders, .versions = {0, 2}, .flexible_since = 2};
  using response = elect_leaders_response;
  using topic_data = partitions_of_topic<std::int32_t>;

  // 0 preferred, 1 unclean
  std::int8_t election_type = 0;
  std::optional<std::vector<topic_data>> topic_partitions = std::vector<topic_data>{};  // null: all
  std::int32_t timeout_ms = 60000;
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ElectionType", self.election_type, since(1));
    visit("TopicPartitions", self.topic_partitions, empty_by_default);
    visit("TimeoutMs", self.timeout_ms, default_value(60000));
  }
};

struct elect_leaders_response {
  static constexpr const char* name = "ElectLeadersResponse";
  static constexpr api_spec api = elect_leaders_request::api;

  struct partition {
    std::int32_t partition_id = 0;
    std::int16_t error_code = 0;
    std::optional<std::string> error_message = std::string{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("PartitionId", self.partition_id);
      visit("ErrorCode", self.error_code);
      visit("ErrorMessage", self.error_message, empty_by_default);
    }
  };

  struct topic_data {
    std::string topic{};
    std::vector<partition> partition_result{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Topic", self.topic);
      visit("PartitionResult", self.partition_result);
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::int16_t error_code = 0;
  std::vector<topic_data> replica_election_results{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms);
    visit("ErrorCode", self.error_code, since(1));
    visit("ReplicaElectionResults", self.replica_election_results);
  }
};

struct update_features_response;

/// Changes the levels of cluster features (KIP-584, KIP-778).
struct update_features_request {
  static constexpr const char* name = "UpdateFeaturesRequest";
  static constexpr api_spec api{.key = api_key::update_features, .versions = {0, 2}, .flexible_since = 0};
  using response = update_features_response;

  struct feature_update_key {
    std::string feature{};
    std::int16_t max_version_level = 0;  // 0: off
    bool allow_downgrade = false;
    std::int8_t upgrade_type = 1;  // 1 upgrade, 2 safe downgrade, 3 downgrade that may lose metadata
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Feature", self.feature);
      visit("MaxVersionLevel", self.max_version_level);
      visit("AllowDowngrade", self.allow_downgrade, until(0));
      visit("UpgradeType", self.upgrade_type, since(1), default_value(std::int8_t{1}));
    }
  };

  std::int32_t timeout_ms = 60'000;
  std::vector<feature_update_key> feature_updates{};
  bool validate_only = false;
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("timeoutMs", self.timeout_ms, default_value(std::int32_t{60'000}));
    visit("FeatureUpdates", self.feature_updates);
    visit("ValidateOnly", self.validate_only, since(1));
  }
};

struct update_features_response {
  static constexpr const char* name = "UpdateFeaturesResponse";
  static constexpr api_spec api = update_features_request::api;

  struct updatable_feature_result {
    std::string feature{};
    std::int16_t error_code = 0;
    std::optional<std::string> error_message = std::string{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Feature", self.feature);
      visit("ErrorCode", self.error_code);
      visit("ErrorMessage", self.error_message, empty_by_default);
    }
  };

  std::int32_t throttle_time_ms = 0;
  std::int16_t error_code = 0;
  std::optional<std::string> error_message = std::string{};
  std::vector<updatable_feature_result> results{};  // since version 2 one error stands for all features
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms);
    visit("ErrorCode", self.error_code);
    visit("ErrorMessage", self.error_message, empty_by_default);
    visit("Results", self.results, until(1), ignorable);
  }
};

}  // namespace kafka::protocol
