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
  for (;;) {
    const std::size_t plain = plain_length(text);
    out.append(text.data(), plain);
    text.remove_prefix(plain);
    if (text.empty()) break;
    const auto byte = static_cast<unsigned char>(text.front());
    std::size_t taken = 1;
    if (byte < 0x80) {
      append_json_escape(out, byte);
    } else {
      taken = character_length(text);
      if (taken == 0) return false;
      out.append(text.data(), taken);
    }
    text.remove_prefix(taken);
  }
  out += '"';
  return true;
}

void append_json_integer(std::string& out, std::int64_t number) {
  char digits[24];
  out.append(digits, std::to_chars(digits, digits + sizeof digits, number).ptr);
}

}  // namespace kafka::schemas
