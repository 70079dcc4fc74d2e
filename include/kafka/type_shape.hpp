// SPDX-License-Identifier: Apache-2.0
// How the serdes of Avro and JSON see an application's type. For internal use; it may change in any release.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/language.hpp>
#include <kafka/serde_core.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka::client {

/// The layout of a C++ type, so that the codecs need not be templates. kafka/described.hpp fills it in.
struct type_shape {
  /// If a JSON value fits several alternatives of a variant, it takes the first in this order.
  enum class kind : std::uint8_t {
    null,
    boolean,
    integer,
    float64,
    float32,
    decimal,
    date,
    time,
    timestamp,
    local_timestamp,
    uuid,
    enumeration,
    string,
    fixed,
    bytes,
    array,
    record,
    map,
    /// A variant. An optional or a unique_ptr is a choice of null and its value.
    choice,
  };
  using describer = void (*)(type_shape& out);
  using entry_visitor = bool (*)(void* context, std::string_view key, const void* value);

  /// A member, an enumerator, an alternative, or the items of a container.
  struct part {
    describer describe = nullptr;
    const char* name = "";
    /// The offset of a member, or the value of an enumerator. For an alternative, the library sets it to the index of
    /// its first leaf.
    std::int64_t value = 0;
    /// Set by the library.
    const type_shape* shape = nullptr;
    /// Set by the library: `class` for `class_`, which the part matches if nothing has its exact name. May be empty.
    std::string_view keyword = {};
  };

  kind is = kind::null;
  std::size_t size = 0;
  bool is_signed = false;
  bool is_optional = false;
  /// The unit of a time in nanoseconds.
  std::int64_t tick = 0;
  /// Of a record or enum: a signature that contains its name, from which the library makes `space.Name`.
  std::string name = {};
  std::vector<part> parts = {};
  /// Of a record or enum. The library applies these to `name` and `parts`.
  registry::schema_names given_names = {};

  /// Resizes a vector and returns its data, constructs an alternative and returns it, or clears a map. Null for
  /// std::vector<bool>.
  void* (*prepare)(void* value, std::size_t number) = nullptr;
  /// Returns a vector's data or the alternative, and sets `number` to the size or the index.
  const void* (*inspect)(const void* value, std::size_t& number) = nullptr;
  /// Of a map. The visitor returns false to stop.
  void* (*insert)(void* value, std::string_view key) = nullptr;
  void (*visit)(const void* value, entry_visitor visitor, void* context) = nullptr;

  /// Set by the library: the alternatives of a choice, with nested choices flattened, or else this type alone.
  std::vector<const type_shape*> leaves = {};
  /// Set by the library: the most bytes that constructing a leaf allocates.
  std::size_t leaf_bytes = 0;
};

[[nodiscard]] serde_format avro_format(type_shape::describer type, const registry::serde_config& settings,
                                       const std::optional<registry::carried_schema>& carried);
[[nodiscard]] serde_format json_format(type_shape::describer type, const registry::serde_config& settings);

}  // namespace kafka::client
KAFKA_END_EXPORTS
