// SPDX-License-Identifier: Apache-2.0
// What the typed JSON codec needs to know of a type and its JSON Schema. Everything here throws what caught_error
// takes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include <kafka/registry.hpp>

#include "schemas/avro_schema.hpp"
#include "schemas/json_schema_set.hpp"
#include "schemas/output_buffer.hpp"
#include "schemas/typed/shapes.hpp"

namespace kafka::schemas {

inline constexpr std::size_t json_members_max = 256;

struct json_step {
  /// How an optional member without a value is written.
  enum class if_empty : std::uint8_t { null, omit, fail };

  /// A member, a leaf of a choice, or the items of a container.
  struct part {
    const json_step* step = nullptr;
    std::int64_t offset = 0;
    std::string_view name = {};
    /// Another name under which it is read. May be empty.
    std::string_view keyword = {};
    /// `"name":`
    std::string label = {};
    /// The JSON that stands for a missing member. Empty if it is required.
    std::string_view fallback = {};
    if_empty when_empty = if_empty::null;
  };

  shape_kind is = shape_kind::null;
  const type_shape* shape = nullptr;
  /// Whether the schema excludes this leaf of a choice.
  bool is_excluded = false;
  std::vector<part> parts = {};
  /// For each enumerator, the name that the schema has for it.
  std::vector<std::string_view> symbols = {};
  /// The text of a time is that of this type of Avro.
  avro_type time = {};
  /// Whether a schema says that a whole number is a time in milliseconds.
  bool has_milliseconds = false;
  /// For a choice at the root: the leaf that the title of the writer's schema names.
  std::optional<std::size_t> titled_leaf = {};
};

/// Whether a value that begins with this character has the JSON type of a leaf. A decimal may also be a string.
[[nodiscard]] inline bool begins(shape_kind is, char first) noexcept {
  if (first == '"') return is >= shape_kind::decimal && is <= shape_kind::bytes;
  if (first == '{') return is == shape_kind::record || is == shape_kind::map;
  if (first == '[') return is == shape_kind::array;
  if (first == 'n' || first == 't' || first == 'f')
    return is == (first == 'n' ? shape_kind::null : shape_kind::boolean);
  return is >= shape_kind::integer && is <= shape_kind::decimal;
}
/// The same for the forms of times that Jackson writes by default: a number, or an array of numbers.
[[nodiscard]] inline bool begins_numeric_time(shape_kind is, char first) noexcept {
  if (is == shape_kind::timestamp) return first == '-' || (first >= '0' && first <= '9');
  return first == '[' && is >= shape_kind::date && is <= shape_kind::local_timestamp;
}

/// The name of a leaf's type in JSON Schema.
[[nodiscard]] std::string_view json_type_of(const type_shape& shape) noexcept;

/// Whether the shape is a record that is named like this title of a schema.
[[nodiscard]] bool has_title(const type_shape& shape, std::string_view title);

/// Immutable, and so thread-safe. The shape must outlive it.
class json_plan {
 public:
  enum class purpose : std::uint8_t {
    /// With the application's own schema. Throws if it excludes the type of a member, or has no property for one.
    reading,
    /// Throws if the schema excludes the type of a member, requires one that is missing, or has no room for one, and if
    /// a reader could not tell two alternatives apart.
    writing,
    /// Only finds out what the writer's schema says about its data.
    describing,
  };

  /// For reading, `written` is null or describes the data. It need not outlive this call.
  json_plan(const type_shape& root, const registry::registered_schema& source, purpose use,
            const json_plan* written = nullptr);

  void decode(std::string_view payload, void* to) const;
  void encode(const void* from, output_buffer& out) const;
  [[nodiscard]] std::string_view title() const noexcept { return top_.schema->text_of("title"); }
  /// The title of the root or of what its `$ref` names, unless the schema has alternatives or allows no object.
  [[nodiscard]] std::string_view record_title() const;

 private:
  using place = json_schema_set::place;
  using places = std::vector<place>;

  /// The schemas that an object has to satisfy.
  struct object_rules {
    places all = {};
    /// False if further ones may apply, which depend on the value.
    bool is_complete = true;
  };

  /// `at.schema` and `written`, the writer's step for the same shape, may be null.
  const json_step& compile(const type_shape& shape, place at, const json_step* written, std::size_t depth);
  void compile_record(json_step& out, const place& at, const json_step* written, std::size_t depth);
  [[nodiscard]] bool excludes(const places& candidates, const type_shape& shape) const;
  /// The schema, and those that it refers to or combines.
  [[nodiscard]] places alternatives(const place& at) const;
  /// The schema, and those that it includes by `$ref` and `allOf`.
  [[nodiscard]] places included(const place& at) const;
  [[nodiscard]] places reachable(const place& at, std::span<const char* const> keywords) const;
  [[nodiscard]] object_rules rules_for(const type_shape& shape, const place& at) const;
  /// The schemas that these rules have for a member.
  [[nodiscard]] places schemas_of_property(const object_rules& rules, std::string_view name) const;
  [[nodiscard]] json_step::if_empty choose_if_empty(const object_rules& rules, std::string_view name);
  /// False if the schema does not, or if that is not certain.
  [[nodiscard]] bool allows_null(const place& at, std::size_t depth);
  [[nodiscard]] bool own_keywords_allow_null(const place& at, std::size_t depth);
  [[nodiscard]] place inside(const place& outer, const json_value* schema) const;

  purpose use_;
  json_schema_set schemas_;
  place top_;
  std::map<std::tuple<const type_shape*, const json_value*, const json_step*>, json_step> steps_;
  std::map<const json_value*, bool> allows_null_;
  const json_step* root_;
};

}  // namespace kafka::schemas
