// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>

#include <kafka/registry.hpp>

#include "schemas/json_pattern.hpp"
#include "schemas/json_schema_set.hpp"
#include "schemas/schema_error.hpp"

namespace kafka::schemas {

/// Checks values against a JSON Schema of draft 4 to 2020-12. `format` is not checked. Not thread-safe.
class json_validator {
 public:
  /// `steps_max` applies to each check. Throws schema_error.
  explicit json_validator(const registry::registered_schema& source, std::size_t steps_max = 20 * json_values_max);

  /// Throws a schema_error that names the field if the value does not fit. Also throws if the check would need
  /// `unevaluatedProperties`, `unevaluatedItems`, `$dynamicRef` or `$recursiveRef`, or too many steps.
  void check(const json_value& value);
  /// Whether the last check threw because of its value, and not because the schema is invalid or not supported.
  [[nodiscard]] bool blames_value() const noexcept { return blames_value_; }
  /// How many steps the last check took.
  [[nodiscard]] std::size_t steps() const noexcept { return steps_; }

 private:
  using place = json_schema_set::place;

  // These return false after setting `problem_`.
  bool fits(const place& at, const json_value& value);
  bool fits(const place& outer, const json_value& schema, const json_value& value);
  bool fits_keyword(const place& at, const json_value& keyword, const json_value& value);
  bool fits_combination(const place& at, const json_value& keyword, const json_value& value);
  bool fits_number(const place& at, const json_value& keyword, const json_value& value);
  bool fits_string(const json_value& keyword, const json_value& value);
  bool fits_array(const place& at, const json_value& keyword, const json_value& value);
  bool fits_items(const place& at, const json_value& keyword, const json_value& value);
  bool fits_object(const place& at, const json_value& keyword, const json_value& value);
  bool fits_member(const place& at, const json_value& keyword, const json_value& member);
  bool fits_constants(const json_value& keyword, const json_value& value);
  bool has_members(const json_value& names, const json_value& value);
  bool fits_count(const json_value& keyword, std::size_t count, const char* unit);
  bool reject(const std::string& why);
  [[noreturn]] void blame_value(const std::string& problem, const std::string& detail = {});

  [[nodiscard]] bool matches(const std::string& pattern, std::string_view text);
  [[nodiscard]] const place& target_of(const place& at, const json_value& reference);
  void count_steps(std::size_t steps);

  json_schema_set schemas_;
  place root_;
  std::size_t steps_max_;
  bool ref_stands_alone_ = true;
  std::map<std::string, json_pattern, std::less<>> patterns_;
  /// By `$ref` keyword. Resolving one searches the definitions, which is too slow for every step.
  std::unordered_map<const json_value*, place> targets_;
  /// By `enum` or `const` keyword, the canonical texts of its values.
  std::unordered_map<const json_value*, std::unordered_set<std::string>> constants_;
  field_path path_;
  std::string problem_;
  std::size_t depth_ = 0;
  std::size_t steps_ = 0;
  bool blames_value_ = false;
};

}  // namespace kafka::schemas
