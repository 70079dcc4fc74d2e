// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include <kafka/api_key.hpp>

#include "protocol/schema.hpp"

namespace kafka::fake {

/// A cluster feature as ApiVersions reports it (KIP-584).
struct broker_feature {
  std::string_view name;
  std::int16_t supported_min = 0;
  std::int16_t supported_max = 0;
  std::int16_t finalized = 0;
};

/// What one version of Apache Kafka reports in ApiVersions.
struct broker_versions {
  std::string_view name;
  std::vector<broker_feature> features;
  /// Grows with each change of a feature.
  std::int64_t features_epoch = 1;

  /// The versions of an API that such a broker announces, even if this cluster does not handle all of them. Empty if
  /// the broker does not know the API.
  [[nodiscard]] std::optional<protocol::version_range> announced(api_key key) const noexcept;

  /// Whether leaders ask the transaction coordinator before they append (since Kafka 3.6, KIP-890).
  [[nodiscard]] bool verifies_transactions() const noexcept { return column >= 2; }
  /// Whether a user who may write to a topic needs no IdempotentWrite permission (since Kafka 2.8, KIP-679).
  [[nodiscard]] bool lets_writers_be_idempotent() const noexcept { return column >= 1; }
  /// Whether a partition refuses an unknown producer that does not begin with sequence 0 (before Kafka 2.5).
  [[nodiscard]] bool refuses_unknown_producers() const noexcept { return column == 0; }

  /// The column of this version in the table of broker_versions.cpp.
  std::size_t column = 0;
};

/// "2.1", "2.8", "3.9", "4.3" or "4.4"; nothing for another name.
[[nodiscard]] std::optional<broker_versions> versions_like(std::string_view name);

}  // namespace kafka::fake
