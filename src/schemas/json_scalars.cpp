// SPDX-License-Identifier: Apache-2.0
#include "schemas/json_scalars.hpp"

#include <charconv>
#include <cstring>

#include "base/syntax/utf8.hpp"
#include "base/text.hpp"

namespace kafka::schemas {
namespace {

constexpr std::uint64_t every_byte(unsigned char byte) {
  return 0x0101010101010101U * byte;
}

/// Whether one of eight bytes is a control character, a quote, a backslash or not ASCII. Borrows may set additional
/// bits, but only if at least one byte matches, so the answer is right.
bool has_special(std::uint64_t eight) {
  const auto has_zero = [](std::uint64_t word) { return (word - every_byte(1)) & ~word & every_byte(0x80); };
  const std::uint64_t control = (eight - every_byte(0x20)) & ~eight & every_byte(0x80);
  return (control | has_zero(eight ^ every_byte('"')) | has_zero(eight ^ every_byte('\\')) |
          (eight & every_byte(0x80))) != 0;
}

bool is_special(unsigned char byte) {
  return byte < 0x20 || byte >= 0x80 || byte == '"' || byte == '\\';
}

/// How many bytes at the beginning are ASCII and need no escape in a JSON string.
std::size_t plain_length(std::string_view text) {
  std::size_t at = 0;
  for (; at + 8 <= text.size(); at += 8) {
    std::uint64_t eight = 0;
    std::memcpy(&eight, text.data() + at, 8);
    if (has_special(eight)) break;
  }
  while (at < text.size() && !is_special(static_cast<unsigned char>(text[at]))) ++at;
  return at;
}

}  // namespace

void append_json_escape(std::string& out, unsigned char byte) {
  constexpr std::string_view short_codes = "\b\t\n\f\r\"\\";
  constexpr std::string_view short_names = "btnfr\"\\";
  out += '\\';
  const std::size_t known = short_codes.find(static_cast<char>(byte));
  if (known != std::string_view::npos) {
    out += short_names[known];
  } else {
    out += "u00";
    append_hex_byte(out, byte);
  }
}

bool append_json_string(std::string& out, std::string_view text) {
  out += '"';
  // `text` begins after the last escape, so that everything between two escapes is appended at once.
  for (std::size_t at = plain_length(text); at < text.size();) {
    const auto byte = static_cast<unsigned char>(text[at]);
    if (!is_special(byte)) {
      at += plain_length(text.substr(at));
    } else if (byte >= 0x80) {
      const std::size_t length = character_length(text.substr(at));
      if (length == 0) return false;
      at += length;
    } else {
      append_json_escape(out.append(text.data(), at), byte);
      text.remove_prefix(at + 1);
      at = 0;
    }
  }
  out += text;
  out += '"';
  return true;
}

void append_json_integer(std::string& out, std::int64_t number) {
  char digits[24];
  out.append(digits, std::to_chars(digits, digits + sizeof digits, number).ptr);
}

}  // namespace kafka::schemas
