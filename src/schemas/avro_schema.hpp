// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "schemas/json_value.hpp"

namespace kafka::registry {
struct registered_schema;
}

namespace kafka::schemas {

/// A decimal with a larger precision is treated as bytes.
inline constexpr std::size_t avro_precision_max = 1000;

struct avro_type {
  enum class kind : std::uint8_t {
    null,
    boolean,
    int32,
    int64,
    float32,
    float64,
    bytes,
    string,
    record,
    enumeration,
    array,
    map,
    fixed,
    choice
  };
  /// Unknown and invalid logical types are `none`, as the specification requires.
  enum class logic : std::uint8_t { none, decimal, uuid, date, time, timestamp, local_timestamp };
  /// How a union shows a value of this branch, so that reading the JSON again gives the same value.
  enum class display : std::uint8_t {
    plain,
    /// `{"NAME": value}`, as in Avro's own JSON.
    wrapped,
    /// Wrapped if the plain JSON would be taken for another branch.
    checked,
  };

  struct field {
    std::string name = {};
    /// `"name":`
    std::string json_name = {};
    const avro_type* type = nullptr;
    const json_value* default_value = nullptr;
    std::vector<std::string> aliases = {};
    std::string_view doc = {};
  };
  struct branch {
    const avro_type* type = nullptr;
    display shown = display::plain;
  };

  kind is = kind::null;
  logic means = logic::none;
  /// The full name of a named type, and otherwise that of its kind: `long`, `array`.
  std::string name = {};
  std::vector<field> fields = {};
  std::vector<std::string> symbols = {};
  /// The index of each field, symbol or branch.
  std::map<std::string, std::size_t, std::less<>> indexes = {};
  std::vector<branch> branches = {};
  /// Of an array or map.
  const avro_type* items = nullptr;
  /// Of a fixed.
  std::size_t size = 0;
  /// Of a decimal.
  std::size_t precision = 0;
  /// The digits after the point: of a decimal, or of the seconds of a time.
  std::size_t scale = 0;
  /// Bytes with the logical type big-decimal, whose values each have their own scale. `means` is none.
  bool is_big_decimal = false;
  /// Of a named type: its earlier names, as they are written.
  std::vector<std::string> aliases = {};
  /// Of an enum: what an unknown symbol is read as. May be empty.
  std::string default_symbol = {};
  /// Of a named type.
  std::string_view doc = {};
  /// What the `connect.name` of Kafka Connect or Debezium says about a type without a logical type. It only matters
  /// for members that hold times, because other clients see a plain number or string.
  logic connect_means = logic::none;
  /// The unit of that time in nanoseconds. 0 for a string in ISO 8601.
  std::int64_t connect_tick = 0;
};

/// The types of an Avro schema and its references.
class avro_schema {
 public:
  avro_schema() = default;
  avro_schema(const avro_schema&) = delete;
  avro_schema& operator=(const avro_schema&) = delete;

  /// Parses a schema, which may use the named types of those added before. The result lives as long as this object.
  /// Throws schema_error.
  const avro_type& add(std::string text);
  /// Adds a schema after its dependencies.
  const avro_type& add_with_references(const registry::registered_schema& source);
  /// The first type that the last schema defines. Empty if it defines none.
  [[nodiscard]] const std::string& first_definition() const noexcept { return first_definition_; }
  /// A type that some union has twice, which the specification forbids. Empty if there is none.
  [[nodiscard]] const std::string& repeated_branch() const noexcept { return repeated_branch_; }

 private:
  const avro_type& parse(const json_value& json, std::string_view space);
  const avro_type& parse_name(std::string_view name, std::string_view space);
  const avro_type& parse_union(const json_value& json, std::string_view space);
  avro_type& define(const json_value& json, avro_type::kind is, std::string_view space);
  void parse_fields(const json_value& json, avro_type& record);

  std::string first_definition_;
  std::string repeated_branch_;
  std::deque<std::string> texts_;
  std::deque<json_value> documents_;
  std::deque<avro_type> types_;
  /// With the number of the document that defines each.
  std::map<std::string, std::pair<const avro_type*, std::size_t>, std::less<>> named_;
  /// By name, those without a logical type.
  std::map<std::string, const avro_type*, std::less<>> primitives_;
};

}  // namespace kafka::schemas
