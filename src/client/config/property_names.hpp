// SPDX-License-Identifier: Apache-2.0
// Names of properties that have no row of their own in the configuration table.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include <kafka/error.hpp>

namespace kafka::client {

/// Another name for the key of a row: librdkafka's, or an older one of Java's.
struct property_alias {
  std::string_view name;
  std::string_view key;
  /// The factor that converts a number to the unit of the key.
  std::int64_t factor = 1;
  /// librdkafka has both names, with different meanings. If a file has both, the key takes precedence.
  bool yields = false;
};
[[nodiscard]] std::span<const property_alias> property_aliases() noexcept;

/// A property of other clients that this client has no member for.
struct memberless_property {
  /// With `*` at its end: all names with this beginning.
  std::string_view name;
  /// Why the property is refused, as a sentence. Empty: it is ignored, whatever its value.
  std::string_view refusal = {};
  /// Values that are accepted anyway, because the client already behaves that way; separated by spaces. An empty value
  /// is always accepted.
  std::string_view harmless = {};
  /// `producer` or `consumer`, if only that kind of client has it elsewhere. The others skip it in a file.
  std::string_view client = {};

  [[nodiscard]] bool concerns(std::string_view kind) const noexcept { return client.empty() || client == kind; }
};
[[nodiscard]] std::span<const memberless_property> memberless_properties() noexcept;

/// The error with librdkafka's name behind the property that it begins with. Users may have written either of them.
[[nodiscard]] error with_both_names(const error& failure);

/// Null if the name is not one of those.
[[nodiscard]] const property_alias* find_alias(std::string_view name) noexcept;
[[nodiscard]] const memberless_property* find_memberless(std::string_view name) noexcept;

/// Whether the value of a memberless property changes nothing here.
[[nodiscard]] bool is_harmless(const memberless_property& property, std::string_view value) noexcept;

/// Whether the name belongs to other software that shares such files with Kafka's clients: schema registries, the
/// serializers that use them, Kafka Streams and Kafka Connect.
[[nodiscard]] bool is_foreign(std::string_view name) noexcept;

}  // namespace kafka::client
