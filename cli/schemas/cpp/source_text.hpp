// SPDX-License-Identifier: Apache-2.0
// Puts text from a schema into C++ source. Whatever it contains, it stays inside its comment, string or name.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "cli/schemas/cpp/reserved_names.hpp"

namespace kafka::cli {

/// Lines that begin with `marker`, such as `  ///`. Empty if the text has no words.
[[nodiscard]] std::string cpp_comment(std::string_view text, std::string_view marker);

/// An ordinary string literal with these bytes.
[[nodiscard]] std::string cpp_literal(std::string_view text);
/// An expression for a std::string of any size. It begins with a space or a line break.
[[nodiscard]] std::string cpp_long_string(std::string_view text, std::string_view indent);

/// Breaks a line of code that has no string literals after its commas. Further lines begin with `indent`.
[[nodiscard]] std::string cpp_wrapped(std::string_view line, std::string_view indent);

/// The name itself if it is usable. A reserved one gets a trailing underscore.
[[nodiscard]] std::string cpp_identifier(std::string_view name, cpp_place place);

/// The identifiers of one struct, enum or namespace.
class cpp_scope {
 public:
  [[nodiscard]] bool has(const std::string& identifier) const { return uses_.contains(identifier); }
  /// Returns the identifier, with an underscore or a number if it was taken.
  std::string add(const std::string& identifier);
  /// An identifier for each name. Names that are usable as they are come first, and so stay unchanged.
  [[nodiscard]] std::vector<std::string> add_all(const std::vector<std::string_view>& names, cpp_place place);

 private:
  /// How often each identifier was asked for.
  std::map<std::string, std::size_t> uses_;
};

}  // namespace kafka::cli
