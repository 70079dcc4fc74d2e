// SPDX-License-Identifier: Apache-2.0
// The types that kafka::admin uses for configurations.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/language.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// A resource that has its own configuration. Java's ConfigResource.
struct config_resource {
  /// The values match Kafka's.
  enum class kind : std::int8_t { topic = 2, broker = 4, broker_logger = 8, client_metrics = 16, group = 32 };
  kind type = kind::topic;
  /// For brokers and their loggers, the node id; an empty name stands for the default of all brokers.
  std::string name{};

  friend auto operator<=>(const config_resource&, const config_resource&) = default;
};

/// Describes the resource, as in `topic orders` or `broker 1`.
[[nodiscard]] std::string to_string(const config_resource& value);

/// Where a configuration value comes from. The values match Kafka's.
enum class config_source : std::int8_t {
  unknown = 0,
  topic = 1,
  dynamic_broker = 2,
  dynamic_default_broker = 3,
  static_broker = 4,
  /// Kafka's own default.
  standard = 5,
  dynamic_broker_logger = 6,
  client_metrics = 7,
  group = 8,
};
[[nodiscard]] const char* to_string(config_source value) noexcept;

/// How brokers parse a value. The values match Kafka's (KIP-569).
enum class config_value_type : std::int8_t {
  unknown = 0,
  boolean = 1,
  string = 2,
  int32 = 3,
  int16 = 4,
  int64 = 5,
  float64 = 6,
  /// A list whose elements are separated by commas.
  list = 7,
  class_name = 8,
  password = 9,
};

struct config_entry {
  std::string name{};
  /// Empty if the entry has no value, or is `sensitive`.
  std::optional<std::string> value{};
  config_source source = config_source::unknown;
  bool read_only = false;
  /// Whether the value is a secret, which brokers do not report.
  bool sensitive = false;
  /// `unknown` for brokers before Kafka 2.6. `operator==` ignores this member.
  config_value_type type = config_value_type::unknown;

  friend bool operator==(const config_entry& a, const config_entry& b) noexcept {
    return a.name == b.name && a.value == b.value && a.source == b.source && a.read_only == b.read_only &&
           a.sensitive == b.sensitive;
  }
};

struct config_description {
  config_resource resource{};
  /// Sorted by name.
  std::vector<config_entry> entries{};
  error failure{};
};

/// A change of one configuration key.
struct config_change {
  enum class operation : std::int8_t {
    set = 0,
    /// Removes the value, so that the inherited or default value applies.
    unset = 1,
    /// For a value that is a list: `append` adds an element, and `subtract` removes one.
    append = 2,
    subtract = 3,
  };
  std::string name{};
  std::string value{};
  operation what = operation::set;
};

/// The changes of one resource. Brokers apply all of them or none.
struct config_alteration {
  config_resource resource{};
  std::vector<config_change> changes{};
};

struct config_result {
  config_resource resource{};
  error failure{};
};

}  // namespace kafka
KAFKA_END_EXPORTS
