// SPDX-License-Identifier: Apache-2.0
// What the typed JSON codec needs to know of a type and its JSON Schema. Everything here throws what caught_error
// takes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <kafka/registry.hpp>

#include "schemas/avro_schema.hpp"
#include "schemas/json_schema_set.hpp"
#include "schemas/output_buffer.hpp"
#include "schemas/typed/shapes.hpp"

namespace kafka::schemas {

inline constexpr std::size_t json_members_max = 256;

struct json_step {
  /// A member, a leaf of a choice, or the items of a container.
  struct part {
    const json_step* step = nullptr;
    std::int64_t offset = 0;
    std::string_view name = {};
    /// `"name":`
    std::string label = {};
    /// The JSON that stands for a missing member. Empty if it is required.
    std::string_view fallback = {};
    /// Whether a member is left out if it is empty, because the schema allows no null.
    bool omits_null = false;
  };

  shape_kind is = shape_kind::null;
  const type_shape* shape = nullptr;
  /// Whether the schema excludes this leaf of a choice.
  bool is_excluded = false;
  std::vector<part> parts = {};
  /// The text of a time is that of this type of Avro.
  avro_type time = {};
};

/// The name of a leaf's type in JSON Schema.
[[nodiscard]] std::string_view json_type_of(const type_shape& shape) noexcept;

/// Immutable, and so thread-safe. The shape must outlive it.
class json_plan {
 public:
  /// For writing, it throws if the schema excludes the type of a member, requires one that is missing, or has no room
  /// for one.
  json_plan(const type_shape& root, const registry::registered_schema& source, bool is_for_writing);

  void decode(std::string_view payload, void* to) const;
  void encode(const void* from, output_buffer& out) const;
  [[nodiscard]] std::string_view title() const noexcept { return top_.schema->text_of("title"); }

 private:
  using place = json_schema_set::place;
  using places = std::vector<place>;

  /// `at.schema` may be null.
  const json_step& compile(const type_shape& shape, place at, std::size_t depth);
  void compile_record(json_step& out, const places& candidates, std::size_t depth);
  /// The schema, and those that it refers to or combines.
  [[nodiscard]] places alternatives(const place& at) const;
  [[nodiscard]] place inside(const place& outer, const json_value* schema) const;

  bool is_for_writing_;
  json_schema_set schemas_;
  place top_;
  std::map<std::pair<const type_shape*, const json_value*>, json_step> steps_;
  const json_step* root_;
};

}  // namespace kafka::schemas
