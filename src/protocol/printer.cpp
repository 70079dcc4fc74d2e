// SPDX-License-Identifier: Apache-2.0
#include "protocol/printer.hpp"

#include <charconv>
#include <cmath>

#include "base/syntax/base64.hpp"
#include "base/syntax/utf8.hpp"
#include "base/text.hpp"

namespace kafka::protocol {

namespace {

constexpr std::string_view replacement = "\xEF\xBF\xBD";

/// The front of a text: one character, or the malformed part that becomes one replacement character.
struct utf8_part {
  std::size_t size;
  bool well_formed;
};

utf8_part next_part(std::string_view text) noexcept {
  if (const std::size_t size = character_length(text)) return {size, true};
  // Two or more bytes are the start of a character if the lowest continuation bytes complete it. Java reads ED, which
  // also begins the surrogates, as it reads EC.
  char completed[] = {text[0] == '\xED' ? '\xEC' : text[0], '\x80', '\x80', '\x80'};
  std::size_t size = 1;
  for (; size < 3 && size < text.size(); ++size) {
    completed[size] = text[size];
    if (character_length({completed, sizeof completed}) <= size) break;
  }
  return {size, false};
}

/// Escapes as Jackson does, so that lines can be compared with those of Kafka's own tools.
void append_escaped(std::string& out, char character) {
  constexpr std::string_view escaped = "\"\\\b\f\n\r\t";
  constexpr std::string_view letters = "\"\\bfnrt";
  const auto code = static_cast<unsigned char>(character);
  if (const std::size_t index = escaped.find(character); index != std::string_view::npos) {
    out += '\\';
    out += letters[index];
  } else if (code < 0x20) {
    out += "\\u00";
    append_hex_byte(out, code, letter_case::upper);
  } else {
    out += character;
  }
}

}  // namespace

std::string replace_malformed_utf8(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  while (!text.empty()) {
    const utf8_part part = next_part(text);
    out += part.well_formed ? text.substr(0, part.size) : replacement;
    text.remove_prefix(part.size);
  }
  return out;
}

void append_json_string(std::string& out, std::string_view text) {
  out += '"';
  while (!text.empty()) {
    const utf8_part part = next_part(text);
    if (!part.well_formed) {
      out += replacement;
    } else if (part.size == 1) {
      append_escaped(out, text[0]);
    } else {
      out += text.substr(0, part.size);
    }
    text.remove_prefix(part.size);
  }
  out += '"';
}

void append_hex(std::string& out, std::span<const std::byte> bytes) {
  for (const std::byte value : bytes) append_hex_byte(out, value);
}

void append_json_number(std::string& out, double value) {
  if (!std::isfinite(value)) {
    out += std::isnan(value) ? "\"NaN\"" : value > 0 ? "\"Infinity\"" : "\"-Infinity\"";
    return;
  }
  const double magnitude = std::abs(value);
  char text[32];
  char* const last = text + sizeof text;
  if (magnitude == 0 || (magnitude >= 1e-3 && magnitude < 1e7)) {
    const std::string_view digits(text, std::to_chars(text, last, value, std::chars_format::fixed).ptr);
    out += digits;
    if (digits.find('.') == std::string_view::npos) out += ".0";
    return;
  }
  std::string_view digits(text, std::to_chars(text, last, value, std::chars_format::scientific).ptr);
  if (digits.find('.') == std::string_view::npos) {
    digits = {text, std::to_chars(text, last, value, std::chars_format::scientific, 1).ptr};
  }
  // Java writes neither the plus sign nor the leading zero of an exponent.
  const std::size_t exponent = digits.find('e');
  out.append(digits.substr(0, exponent)).append(digits[exponent + 1] == '-' ? "E-" : "E");
  out += digits.substr(exponent + (digits[exponent + 2] == '0' ? 3 : 2));
}

void printer::open(char bracket) {
  out_ += bracket;
  first_ = true;
}

void printer::close(char bracket) {
  out_ += bracket;
  first_ = false;
}

void printer::separate() {
  if (!first_) out_ += ',';
  first_ = false;
}

void printer::key(std::string_view name) {
  separate();
  out_ += '"';
  if (!name.empty()) out_ += to_lower(name[0]);
  out_ += name.substr(name.empty() ? 0 : 1);
  out_ += "\":";
}

void printer::word(const char* text) {
  out_ += text;
}

void printer::integer(std::int64_t value) {
  out_ += std::to_string(value);
}

void printer::print(double value) {
  append_json_number(out_, value);
}

void printer::print(const uuid& value) {
  append_json_string(out_, value.str());
}

void printer::print(const std::string& value) {
  append_json_string(out_, value);
}

void printer::print(const shared_bytes& value) {
  out_ += '"';
  append_base64(out_, value.text());
  out_ += '"';
}

void printer::unknown(const tagged_fields& fields) {
  if (!flexible_ || fields.empty()) return;
  key("_unknownTaggedFields");
  out_ += '[';
  for (std::size_t index = 0; index < fields.size(); ++index) {
    if (index != 0) out_ += ',';
    out_ += "{\"tag\":" + std::to_string(fields[index].tag) + ",\"data\":\"";
    append_hex(out_, fields[index].data.span());
    out_ += "\"}";
  }
  out_ += ']';
}

}  // namespace kafka::protocol
