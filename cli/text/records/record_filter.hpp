// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "cli/system/extended_regex.hpp"
#include "cli/text/records/shown_record.hpp"

namespace kafka::cli {

/// Empty unless the valid expression has an escape that probably does not mean what its author expects.
[[nodiscard]] std::string notice_for_expression(std::string_view expression, std::string_view option);

/// Accepts records that match all of its regular expressions. They are POSIX extended ones and match bytes. This class
/// does not use std::regex, whose recursion overflows the stack on a long value.
class record_filter {
 public:
  enum class part {
    /// The value or the key.
    content,
    key,
    /// Any header, as name=value.
    header,
  };

  /// Throws a usage_error that names the option if `expression` is not a regular expression.
  void add(part of, const std::string& expression, std::string_view option);
  /// The results of notice_for_expression that are not empty.
  [[nodiscard]] const std::vector<std::string>& notices() const noexcept { return notices_; }
  [[nodiscard]] bool passes(const shown_record& record) const;
  /// Ignores the conditions that read an unknown part.
  [[nodiscard]] bool may_pass(const shown_record& record, bool is_key_unknown, bool is_value_unknown) const;
  [[nodiscard]] bool empty() const noexcept { return conditions_.empty(); }

 private:
  struct condition {
    part of;
    extended_regex expression;
  };
  [[nodiscard]] static bool matches(const condition& one, const shown_record& record);

  std::vector<condition> conditions_;
  std::vector<std::string> notices_;
};

}  // namespace kafka::cli
