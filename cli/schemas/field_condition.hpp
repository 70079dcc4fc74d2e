// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/schemas/json.hpp"
#include "cli/system/extended_regex.hpp"

namespace kafka::cli {

enum class field_result : std::uint8_t { missing, incomparable, differs, matches };

/// An argument of --where: a JSON Pointer (RFC 6901), an operator and an operand.
class field_condition {
 public:
  struct step {
    std::string name;
    /// Negative if the name is not an array index.
    std::int64_t index;
  };

  /// Throws usage_error.
  explicit field_condition(std::string_view text);

  [[nodiscard]] const std::string& pointer() const noexcept { return pointer_; }
  [[nodiscard]] const std::vector<step>& path() const noexcept { return path_; }
  /// Empty unless the operator is ~.
  [[nodiscard]] std::string_view expression() const noexcept { return expression_ ? operand_ : std::string_view(); }
  /// `text`: the characters of a string, or any other scalar as it is written.
  [[nodiscard]] field_result check(json_value::kind is, std::string_view text) const;

 private:
  /// These throw std::invalid_argument.
  void parse(std::string_view text);
  void parse_operand(std::string_view text);
  /// The sign of `text` minus the operand, if both are numbers.
  [[nodiscard]] std::optional<int> compare_number(std::string_view text) const;

  std::string pointer_;
  std::vector<step> path_;
  /// The operator's first character.
  char operator_ = '=';
  std::string operand_;
  bool is_quoted_ = false;
  std::optional<exact_number> number_;
  std::optional<std::int64_t> integer_;
  std::optional<extended_regex> expression_;
};

}  // namespace kafka::cli
