// SPDX-License-Identifier: Apache-2.0
// The format of java.util.Properties.load, for text in UTF-8 and in what else people save.
#include <kafka/properties.hpp>

#include <charconv>
#include <cstdint>

#include "base/utf8.hpp"

namespace kafka {
namespace {

/// The length of the UTF-8 character at the beginning of `text`; 0 if there is none.
std::size_t character_length(std::string_view text) noexcept {
  const auto byte = [text](std::size_t at) { return static_cast<unsigned char>(at < text.size() ? text[at] : 0); };
  const unsigned first = byte(0);
  if (first < 0x80) return 1;
  const std::size_t length = first >= 0xF0 ? 4 : first >= 0xE0 ? 3 : 2;
  // The first byte and the second one tell texts that are too long, surrogates, and what is beyond Unicode.
  const unsigned least = first == 0xE0 ? 0xA0 : first == 0xF0 ? 0x90 : 0x80;
  const unsigned most = first == 0xED ? 0x9F : first == 0xF4 ? 0x8F : 0xBF;
  if (first < 0xC2 || first > 0xF4 || byte(1) < least || byte(1) > most) return 0;
  for (std::size_t at = 2; at < length; ++at) {
    if ((byte(at) & 0xC0U) != 0x80) return 0;
  }
  return length;
}

bool is_utf8(std::string_view text) noexcept {
  while (!text.empty()) {
    const std::size_t length = character_length(text);
    if (length == 0) return false;
    text.remove_prefix(length);
  }
  return true;
}

/// Text in UTF-16 behind its mark, as Windows saves it. A surrogate without its partner becomes U+FFFD.
std::string from_utf16(std::string_view text, bool is_little_endian) {
  const auto unit_at = [&](std::size_t at) -> std::uint32_t {
    if (at + 1 >= text.size()) return 0;
    const std::uint32_t first = static_cast<unsigned char>(text[at]);
    const std::uint32_t second = static_cast<unsigned char>(text[at + 1]);
    return is_little_endian ? second << 8U | first : first << 8U | second;
  };
  std::string out;
  for (std::size_t at = 0; at + 1 < text.size(); at += 2) {
    std::uint32_t point = unit_at(at);
    if (point >= 0xD800 && point < 0xE000) {
      const std::uint32_t low = unit_at(at + 2);
      const bool is_pair = point < 0xDC00 && low >= 0xDC00 && low < 0xE000;
      point = is_pair ? 0x10000U + ((point - 0xD800U) << 10U) + (low - 0xDC00U) : 0xFFFD;
      if (is_pair) at += 2;
    }
    append_utf8(out, point);
  }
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

/// Takes one line off `text`; \n, \r and \r\n end lines.
std::string_view take_line(std::string_view& text) noexcept {
  const std::size_t end = text.find_first_of("\r\n");
  const std::string_view line = text.substr(0, end);
  if (end == std::string_view::npos) {
    text = {};
  } else {
    text.remove_prefix(text.substr(end).starts_with("\r\n") ? end + 2 : end + 1);
  }
  return line;
}

/// Whether the line's last character is a backslash that no other one escapes.
bool is_continued(std::string_view line) noexcept {
  std::size_t backslashes = 0;
  while (backslashes < line.size() && line[line.size() - 1 - backslashes] == '\\') ++backslashes;
  return backslashes % 2 == 1;
}

/// Takes the four digits of \uXXXX off `text`.
bool take_unit(std::string_view& text, std::uint32_t& unit) noexcept {
  if (text.size() < 4) return false;
  const auto [end, failure] = std::from_chars(text.data(), text.data() + 4, unit, 16);
  if (failure != std::errc{} || end != text.data() + 4) return false;
  text.remove_prefix(4);
  return true;
}

/// Reads what follows `\u`: one unit of UTF-16, or two that form a pair. Fails for a lone surrogate.
bool take_character(std::string_view& text, std::string& out) {
  std::uint32_t unit = 0;
  if (!take_unit(text, unit)) return false;
  if (unit >= 0xD800 && unit < 0xE000) {
    std::uint32_t low = 0;
    if (unit >= 0xDC00 || !text.starts_with("\\u")) return false;
    text.remove_prefix(2);
    if (!take_unit(text, low) || low < 0xDC00 || low >= 0xE000) return false;
    unit = 0x10000U + ((unit - 0xD800U) << 10U) + (low - 0xDC00U);
  }
  append_utf8(out, unit);
  return true;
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
