// SPDX-License-Identifier: Apache-2.0
#include "schemas/json_scalars.hpp"

#include <charconv>

#include "base/syntax/utf8.hpp"
#include "base/text.hpp"
#include "schemas/json_input.hpp"

namespace kafka::schemas {
namespace {

template <class Text>
void append_escape(Text& out, unsigned char byte) {
  constexpr std::string_view short_codes = "\b\t\n\f\r\"\\";
  constexpr std::string_view short_names = "btnfr\"\\";
  out.push_back('\\');
  const std::size_t known = short_codes.find(static_cast<char>(byte));
  if (known != std::string_view::npos) {
    out.push_back(short_names[known]);
  } else {
    out.append("u00");
    append_hex_byte(out, byte);
  }
}

template <class Text>
bool append_quoted(Text& out, std::string_view text) {
  out.push_back('"');
  // `text` begins after the last escape, so that everything between two escapes is appended at once.
  for (std::size_t at = plain_json_length(text); at < text.size();) {
    const auto byte = static_cast<unsigned char>(text[at]);
    if (!is_special_in_json(byte)) {
      at += plain_json_length(text.substr(at));
    } else if (byte >= 0x80) {
      const std::size_t length = character_length(text.substr(at));
      if (length == 0) return false;
      at += length;
    } else {
      out.append(text.substr(0, at));
      append_escape(out, byte);
      text.remove_prefix(at + 1);
      at = 0;
    }
  }
  out.append(text);
  out.push_back('"');
  return true;
}

}  // namespace

void append_json_escape(std::string& out, unsigned char byte) {
  append_escape(out, byte);
}

bool append_json_string(std::string& out, std::string_view text) {
  return append_quoted(out, text);
}

bool append_json_string(output_buffer& out, std::string_view text) {
  return append_quoted(out, text);
}

void append_json_integer(std::string& out, std::int64_t number) {
  char digits[24];
  out.append(digits, std::to_chars(digits, digits + sizeof digits, number).ptr);
}

}  // namespace kafka::schemas
