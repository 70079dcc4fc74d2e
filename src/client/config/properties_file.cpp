// SPDX-License-Identifier: Apache-2.0
// The format of java.util.Properties.load, for text in UTF-8 and in what else people save.
#include <kafka/properties.hpp>

#include <cstdint>

#include "base/syntax/characters.hpp"
#include "base/syntax/utf8.hpp"
#include "base/text.hpp"

namespace kafka {
namespace {

/// Text in UTF-16 behind its mark, as Windows saves it. A surrogate without its partner becomes U+FFFD.
std::string from_utf16(std::string_view text, bool is_little_endian) {
  std::string out;
  convert_utf16(text, is_little_endian, out);
  if (text.size() >= 2) append_utf8(out, U'\uFFFD');
  return out;
}

/// Java's clients read ISO-8859-1, editors save UTF-8, and PowerShell writes UTF-16.
std::string in_utf8(std::string_view text) {
  if (text.starts_with("\xFF\xFE")) return from_utf16(text.substr(2), true);
  if (text.starts_with("\xFE\xFF")) return from_utf16(text.substr(2), false);
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  if (is_utf8(text)) return std::string(text);
  std::string out;
  for (const char each : text) append_utf8(out, static_cast<unsigned char>(each));
  return out;
}

constexpr bool is_space(char c) noexcept {
  return c == ' ' || c == '\t' || c == '\f';
}

std::string_view without_leading_space(std::string_view text) noexcept {
  while (!text.empty() && is_space(text.front())) text.remove_prefix(1);
  return text;
}

/// Whether the line's last character is a backslash that no other one escapes.
bool is_continued(std::string_view line) noexcept {
  std::size_t backslashes = 0;
  while (backslashes < line.size() && line[line.size() - 1 - backslashes] == '\\') ++backslashes;
  return backslashes % 2 == 1;
}

/// Takes the four digits of \uXXXX off `text`.
bool take_unit(std::string_view& text, std::uint32_t& unit) noexcept {
  const auto value = parse_integer<std::uint32_t>(text.substr(0, 4), 16);
  if (text.size() < 4 || !value) return false;
  unit = *value;
  text.remove_prefix(4);
  return true;
}

/// Reads what follows `\u`: one unit of UTF-16, or two that form a pair. Fails for a lone surrogate.
bool take_character(std::string_view& text, std::string& out) {
  std::uint32_t unit = 0;
  std::uint32_t low = 0;
  if (!take_unit(text, unit)) return false;
  if (is_surrogate(unit) && text.starts_with("\\u")) {
    text.remove_prefix(2);
    if (!take_unit(text, low)) return false;
  }
  const std::optional<char32_t> point = decode_utf16(unit, low);
  if (point) append_utf8(out, *point);
  return point.has_value();
}

bool unescape(std::string_view text, std::string& out) {
  while (!text.empty()) {
    const char c = text.front();
    text.remove_prefix(1);
    if (c != '\\' || text.empty()) {
      if (c != '\\') out += c;
      continue;
    }
    const char escaped = text.front();
    text.remove_prefix(1);
    switch (escaped) {
      case 't':
        out += '\t';
        break;
      case 'n':
        out += '\n';
        break;
      case 'r':
        out += '\r';
        break;
      case 'f':
        out += '\f';
        break;
      case 'u':
        if (!take_character(text, out)) return false;
        break;
      default:
        out += escaped;
    }
  }
  return true;
}

/// Where the key ends: at the first `=`, `:` or white space that is not escaped.
std::size_t key_end(std::string_view line) noexcept {
  for (std::size_t at = 0; at < line.size(); ++at) {
    if (line[at] == '\\') {
      ++at;
    } else if (line[at] == '=' || line[at] == ':' || is_space(line[at])) {
      return at;
    }
  }
  return line.size();
}

bool parse_line(std::string_view line, property& out) {
  const std::size_t end = key_end(line);
  std::string_view value = without_leading_space(line.substr(end));
  if (value.starts_with('=') || value.starts_with(':')) value = without_leading_space(value.substr(1));
  return unescape(line.substr(0, end), out.key) && unescape(value, out.value);
}

}  // namespace

error parse_properties(std::string_view from, std::vector<property>& properties) {
  properties.clear();
  const std::string converted = in_utf8(from);
  std::string_view text = converted;
  std::size_t number = 0;
  while (!text.empty()) {
    std::string line(without_leading_space(take_line(text)));
    const std::size_t first = ++number;
    if (line.empty() || line.front() == '#' || line.front() == '!') continue;
    while (is_continued(line)) {
      line.pop_back();
      if (text.empty()) break;
      line += without_leading_space(take_line(text));
      ++number;
    }
    property parsed{.key = {}, .value = {}, .line = first};
    if (!parse_line(line, parsed))
      return error(client_errc::invalid_config,
                   "line " + std::to_string(first) + ": invalid \\u escape; write \\\\ for a backslash");
    properties.push_back(std::move(parsed));
  }
  return {};
}

}  // namespace kafka
