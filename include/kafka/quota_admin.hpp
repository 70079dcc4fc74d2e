// SPDX-License-Identifier: Apache-2.0
// The types that kafka::admin uses for client quotas (KIP-546).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/language.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// The entity that a quota applies to, by type: `user`, `client-id`, or both, or `ip`. A type without a name is the
/// default for all entities that have no quota of their own. Java's ClientQuotaEntity.
using quota_entity = std::map<std::string, std::optional<std::string>>;

/// Describes the entity, as in `client-id default, user alice`.
[[nodiscard]] std::string to_string(const quota_entity& value);

/// Selects quotas. The defaults select all.
struct quota_filter {
  enum class match : std::int8_t {
    /// The entity with this name.
    exact = 0,
    /// The default entity.
    standard = 1,
    /// Every entity that has a component of this type, whatever its name.
    any = 2,
  };
  struct part {
    std::string type{};
    match how = match::any;
    /// The name to match. Used only with `match::exact`.
    std::string name{};
  };
  std::vector<part> parts{};
  /// If true, leaves out entities that have a component whose type is not in `parts`.
  bool strict = false;
};

struct quota_description {
  quota_entity entity{};
  /// By key: `producer_byte_rate`, `consumer_byte_rate`, `request_percentage`, `controller_mutation_rate`,
  /// `connection_creation_rate`.
  std::map<std::string, double> values{};

  friend bool operator==(const quota_description&, const quota_description&) = default;
};

/// New quota values for an entity. Quotas that are not in `values` stay as they are.
struct quota_alteration {
  quota_entity entity{};
  /// By quota key. An entry without a value removes that quota.
  std::map<std::string, std::optional<double>> values{};
};

struct quota_result {
  quota_entity entity{};
  error failure{};
};

}  // namespace kafka
KAFKA_END_EXPORTS
