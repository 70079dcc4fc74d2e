// SPDX-License-Identifier: Apache-2.0
// Property names that config_rows() does not list: aliases, properties that only other Kafka clients have, and
// properties of other software.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include <kafka/error.hpp>

namespace kafka::client {

/// Another name for a property that config_rows() lists: librdkafka's name or, in the case of partitioner.class, the
/// Java client's.
struct property_alias {
  std::string_view name;
  std::string_view key;
  /// The factor that converts a number from the unit of `name` to the unit of `key`.
  std::int64_t factor = 1;
  /// True if librdkafka has both `name` and `key`, with different meanings. If a file sets both, `key` takes
  /// precedence.
  bool yields = false;
};
[[nodiscard]] std::span<const property_alias> property_aliases() noexcept;

/// A property of other Kafka clients for which this library's configuration structs have no member.
struct memberless_property {
  /// A name that ends with `*` matches all names with that prefix.
  std::string_view name;
  /// Why the property is rejected, as text for the error. If this is empty, the property is ignored, whatever its
  /// value.
  std::string_view refusal = {};
  /// Values that are accepted anyway, because the client already behaves that way; separated by spaces. An empty value
  /// is always accepted.
  std::string_view harmless = {};
  /// `producer` or `consumer`, if other libraries have the property only for that kind of client. The other kinds of
  /// clients skip the property when they load a file.
  std::string_view client = {};

  [[nodiscard]] bool concerns(std::string_view kind) const noexcept { return client.empty() || client == kind; }
};
[[nodiscard]] std::span<const memberless_property> memberless_properties() noexcept;

/// If the error begins with a property that has an alias, adds the alias in parentheses, because the user may have
/// written either name.
[[nodiscard]] error with_both_names(const error& failure);

/// find_alias() and find_memberless() return null if their table has no entry for the name.
[[nodiscard]] const property_alias* find_alias(std::string_view name) noexcept;
[[nodiscard]] const memberless_property* find_memberless(std::string_view name) noexcept;

/// Whether a memberless property can be ignored when it has this value.
[[nodiscard]] bool is_harmless(const memberless_property& property, std::string_view value) noexcept;

/// Whether the name belongs to other software that shares properties files with Kafka clients: schema registries, the
/// serializers that use them, Kafka Streams, Kafka Connect, ksqlDB and ZooKeeper.
[[nodiscard]] bool is_foreign(std::string_view name) noexcept;

}  // namespace kafka::client
