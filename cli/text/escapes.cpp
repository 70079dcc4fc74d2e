// SPDX-License-Identifier: Apache-2.0
#include "cli/text/escapes.hpp"

#include <algorithm>
#include <charconv>

#include "base/syntax/utf8.hpp"
#include "base/text.hpp"

namespace kafka::cli {
namespace {

/// Takes a number of at most `digits_max` digits off `text` and appends the character in its low eight bits.
bool take_character(std::string_view& text, std::size_t digits_max, int base, std::string& out) {
  unsigned value = 0;
  const char* const last = text.data() + std::min(digits_max, text.size());
  const auto [end, failure] = std::from_chars(text.data(), last, value, base);
  if (failure != std::errc{}) return false;
  out += static_cast<char>(static_cast<unsigned char>(value));
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  return true;
}

void append_byte_escape(std::string& out, char byte) {
  out += "\\x";
  append_hex_byte(out, byte);
}

}  // namespace

std::string unescaped(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const char c = text.front();
    text.remove_prefix(1);
    if (c != '\\' || text.empty()) {
      out += c;
      continue;
    }
    const char escaped = text.front();
    if (escaped >= '0' && escaped <= '9') {
      take_character(text, 3, escaped == '0' ? 8 : 10, out);
      continue;
    }
    text.remove_prefix(1);
    switch (escaped) {
      case 'n':
        out += '\n';
        break;
      case 'r':
        out += '\r';
        break;
      case 't':
        out += '\t';
        break;
      case 'x':
        if (!take_character(text, 2, 16, out)) out += 'x';
        break;
      default:
        out += escaped;
    }
  }
  return out;
}

void append_visible(std::string& out, std::string_view text, std::string_view kept) {
  while (!text.empty()) {
    const std::string_view character = text.substr(0, std::max<std::size_t>(character_length(text), 1));
    text.remove_prefix(character.size());
    const auto first = static_cast<unsigned char>(character.front());
    const bool control = character.size() == 1 ? first < 0x20 || (first >= 0x7F && first < 0xA0)
                                               : first == 0xC2 && static_cast<unsigned char>(character[1]) < 0xA0;
    if (control && kept.find(character.front()) == std::string_view::npos) {
      for (const char byte : character) append_byte_escape(out, byte);
    } else {
      out += character;
    }
  }
}

std::string visible(std::string_view text) {
  std::string out;
  append_visible(out, text);
  return out;
}

}  // namespace kafka::cli
