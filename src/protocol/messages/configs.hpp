// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocol/messages/parts.hpp"
#include "protocol/schema.hpp"

namespace kafka::protocol {

/// How the change of a resource ended.
struct altered_resource {
  std::int16_t error_code = 0;
  std::optional<std::string> error_message = std::string{};
  std::int8_t resource_type = 0;
  std::string resource_name{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ErrorCode", self.error_code);
    visit("ErrorMessage", self.error_message, empty_by_default);
    visit("ResourceType", self.resource_type);
    visit("ResourceName", self.resource_name);
  }
};

/// A resource and what to change of it.
template <class Part>
struct config_resource {
  std::int8_t resource_type = 0;  // 2 topic, 4 broker, 8 broker logger, 16 client metrics, 32 group
  std::string resource_name{};
  std::vector<Part> configs{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ResourceType", self.resource_type);
    visit("ResourceName", self.resource_name);
    visit("Configs", self.configs);
  }
};

struct describe_configs_response;

/// Configuration of topics, brokers, groups and more.
struct describe_configs_request {
  static constexpr const char* name = "DescribeConfigsRequest";
  static constexpr api_spec api{.key = api_key::describe_configs, .versions = {1, 4}, .flexible_since = 4};
  using response = describe_configs_response;

  struct resource {
    std::int8_t resource_type = 0;  // 2 topic, 4 broker, 8 broker logger, 16 client metrics, 32 group
    std::string resource_name{};    // of a broker: its id
    std::optional<std::vector<std::string>> configuration_keys = std::vector<std::string>{};  // null: all
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("ResourceType", self.resource_type);
      visit("ResourceName", self.resource_name);
      visit("ConfigurationKeys", self.configuration_keys, empty_by_default);
    }
  };

  std::vector<resource> resources{};
  bool include_synonyms = false;
  bool include_documentation = false;
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("Resources", self.resources);
    visit("IncludeSynonyms", self.include_synonyms);
    visit("IncludeDocumentation", self.include_documentation, since(3));
  }
};

struct describe_configs_response {
  static constexpr const char* name = "DescribeConfigsResponse";
  static constexpr api_spec api = describe_configs_request::api;

  struct synonym {
    std::string name{};
    std::optional<std::string> value = std::string{};  // null: secret, or not set
    std::int8_t source = 0;
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Name", self.name);
      visit("Value", self.value, empty_by_default);
      visit("Source", self.source);
    }
  };

  struct config {
    std::string name{};
    std::optional<std::string> value = std::string{};  // null: secret, or not set
    bool read_only = false;
    // 1 topic, 2 broker, 3 default of brokers, 4 file, 5 default, 6 logger, 7 client metrics, 8 group
    std::int8_t config_source = -1;
    bool is_sensitive = false;
    std::vector<synonym> synonyms{};  // where the value comes from, the strongest first
    // KIP-569: 1 boolean, 2 string, 3 int, 4 short, 5 long, 6 double, 7 list, 8 class, 9 password
    std::int8_t config_type = 0;
    std::optional<std::string> documentation = std::string{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Name", self.name);
      visit("Value", self.value, empty_by_default);
      visit("ReadOnly", self.read_only);
      visit("ConfigSource", self.config_source, default_value(-1), ignorable);
      visit("IsSensitive", self.is_sensitive);
      visit("Synonyms", self.synonyms, ignorable);
      visit("ConfigType", self.config_type, since(3), ignorable);
      visit("Documentation", self.documentation, since(3), empty_by_default, ignorable);
    }
  };

  struct result {
    std::int16_t error_code = 0;
    std::optional<std::string> error_message = std::string{};
    std::int8_t resource_type = 0;
    std::string resource_name{};
    std::vector<config> configs{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("ErrorCode", self.error_code);
      visit("ErrorMessage", self.error_message, empty_by_default);
      visit("ResourceType", self.resource_type);
      visit("ResourceName", self.resource_name);
      visit("Configs", self.configs);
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

struct alter_configs_response;

/// Replaces whole configurations; incremental_alter_configs is the safer one.
struct alter_configs_request {
  static constexpr const char* name = "AlterConfigsRequest";
  static constexpr api_spec api{.key = api_key::alter_configs, .versions = {0, 2}, .flexible_since = 2};
  using response = alter_configs_response;
  using config = config_value;
  using resource = config_resource<config>;

  std::vector<resource> resources{};
  bool validate_only = false;
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("Resources", self.resources);
    visit("ValidateOnly", self.validate_only);
  }
};

struct alter_configs_response {
  static constexpr const char* name = "AlterConfigsResponse";
  static constexpr api_spec api = alter_configs_request::api;

  using resource = altered_resource;

  std::int32_t throttle_time_ms = 0;
  std::vector<resource> responses{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms);
    visit("Responses", self.responses);
  }
};

struct incremental_alter_configs_response;

/// Changes single configuration entries (KIP-339).
struct incremental_alter_configs_request {
  static constexpr const char* name = "IncrementalAlterConfigsRequest";
  static constexpr api_spec api{.key = api_key::incremental_alter_configs, .versions = {0, 1}, .flexible_since = 1};
  using response = incremental_alter_configs_response;

  struct config {
    std::string name{};
    std::int8_t config_operation = 0;  // 0 set, 1 delete, 2 append, 3 subtract (the last two for lists)
    std::optional<std::string> value = std::string{};
    tagged_fields unknown_tagged_fields{};

    static constexpr void fields(auto& self, auto& visit) {
      visit("Name", self.name);
      visit("ConfigOperation", self.config_operation);
      visit("Value", self.value, empty_by_default);
    }
  };

  using resource = config_resource<config>;

  std::vector<resource> resources{};
  bool validate_only = false;
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("Resources", self.resources);
    visit("ValidateOnly", self.validate_only);
  }
};

struct incremental_alter_configs_response {
  static constexpr const char* name = "IncrementalAlterConfigsResponse";
  static constexpr api_spec api = incremental_alter_configs_request::api;

  using resource = altered_resource;

  std::int32_t throttle_time_ms = 0;
  std::vector<resource> responses{};
  tagged_fields unknown_tagged_fields{};

  static constexpr void fields(auto& self, auto& visit) {
    visit("ThrottleTimeMs", self.throttle_time_ms);
    visit("Responses", self.responses);
  }
};

}  // namespace kafka::protocol
