// SPDX-License-Identifier: Apache-2.0
#include "cli/schemas/json_pattern.hpp"

#include <algorithm>
#include <charconv>

#include "cli/schemas/schema_error.hpp"
#include "cli/text/usage_error.hpp"
#include "cli/text/utf8.hpp"

namespace kafka::cli {
namespace {

std::uint32_t take_character(std::string_view& text) {
  const std::size_t length = std::max<std::size_t>(character_length(text), 1);
  std::uint32_t out = static_cast<unsigned char>(text[0]) & (length == 1 ? 0xFFU : 0x7FU >> length);
  for (const char byte : text.substr(1, length - 1)) out = out << 6U | (static_cast<unsigned char>(byte) & 0x3FU);
  text.remove_prefix(length);
  return out;
}

[[noreturn]] void reject_pattern(std::string_view expression) {
  throw schema_error("the schema has a pattern that is invalid or not supported", std::string(expression));
}

/// The characters of an expression, with those outside ASCII no longer escaped.
std::vector<std::uint32_t> characters_of(std::string_view expression) {
  std::vector<std::uint32_t> out;
  bool is_in_class = false;
  for (std::string_view rest = expression; !rest.empty();) {
    if (rest.starts_with("\\p") || rest.starts_with("\\P")) reject_pattern(expression);
    const std::string_view digits = rest.starts_with("\\u")   ? rest.substr(2, 4)
                                    : rest.starts_with("\\x") ? rest.substr(2, 2)
                                                              : "";
    std::uint32_t code = 0;
    if (std::from_chars(digits.data(), digits.data() + digits.size(), code, 16).ptr == digits.data() + digits.size() &&
        code >= 0x80) {
      out.push_back(code);
      rest.remove_prefix(2 + digits.size());
      continue;
    }
    // The matcher has no names for groups.
    if (!is_in_class && rest.starts_with("(?<") && !rest.starts_with("(?<=") && !rest.starts_with("(?<!")) {
      out.push_back('(');
      rest.remove_prefix(std::min(rest.find('>'), rest.size() - 1) + 1);
      continue;
    }
    out.push_back(take_character(rest));
    is_in_class = out.back() == '[' || (is_in_class && out.back() != ']');
    if (out.back() != '\\' || rest.empty()) continue;
    const bool is_class_escape = std::string_view("dDsSwW").find(rest[0]) != std::string_view::npos;
    out.push_back(take_character(rest));
    // In [\w-.], the hyphen stands for itself.
    if (is_in_class && is_class_escape && rest.starts_with('-')) out.push_back('\\');
  }
  return out;
}

}  // namespace

json_pattern::json_pattern(std::string_view expression) : matcher_(compile(expression)) {}

name_filter json_pattern::compile(std::string_view expression) {
  const std::vector<std::uint32_t> all = characters_of(expression);
  std::ranges::copy_if(all, std::back_inserter(characters_), [](std::uint32_t one) { return one >= 0x80; });
  std::ranges::sort(characters_);
  characters_.erase(std::unique(characters_.begin(), characters_.end()), characters_.end());
  if (characters_.size() > 63) reject_pattern(expression);
  std::string bytes;
  for (const std::uint32_t each : all) bytes += byte_for(each);
  try {
    return {"", R"([\s\S]*(?:)" + bytes + R"()[\s\S]*)"};
  } catch (const usage_error&) {
    reject_pattern(expression);
  }
}

char json_pattern::byte_for(std::uint32_t character) const {
  if (character < 0x80) return static_cast<char>(character);
  const auto next = std::ranges::lower_bound(characters_, character);
  const bool is_named = next != characters_.end() && *next == character;
  return static_cast<char>(0x80 + 2 * (next - characters_.begin()) + (is_named ? 1 : 0));
}

bool json_pattern::finds(std::string_view text) const {
  std::string bytes;
  while (!text.empty()) bytes += byte_for(take_character(text));
  return matcher_.passes(bytes);
}

}  // namespace kafka::cli
