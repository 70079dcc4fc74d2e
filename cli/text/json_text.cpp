// SPDX-License-Identifier: Apache-2.0
#include "cli/text/json_text.hpp"

#include <charconv>
#include <cstring>

#include "base/base64.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"

namespace kafka::cli {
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

void append_escape(std::string& out, unsigned char byte) {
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

/// Appends the content of a JSON string. Returns false if the text is not UTF-8; `out` may then have gained any bytes.
bool append_characters(std::string& out, std::string_view text) {
  for (;;) {
    const std::size_t plain = plain_length(text);
    out.append(text.data(), plain);
    text.remove_prefix(plain);
    if (text.empty()) return true;
    const auto byte = static_cast<unsigned char>(text.front());
    std::size_t taken = 1;
    if (byte < 0x80) {
      append_escape(out, byte);
    } else {
      taken = character_length(text);
      if (taken == 0) return false;
      out.append(text.data(), taken);
    }
    text.remove_prefix(taken);
  }
}

/// A decoded key or value is JSON already.
void append_part(std::string& out, bytes_view data, std::string_view schema) {
  schema.empty() || schema == undecoded_schema ? append_json(out, data) : void(out += data.view());
}

}  // namespace

void append_json(std::string& out, std::int64_t number) {
  char digits[24];
  const auto [end, failure] = std::to_chars(digits, digits + sizeof digits, number);
  out.append(digits, end);
}

void append_json(std::string& out, bytes_view bytes) {
  if (bytes.is_null()) {
    out += "null";
    return;
  }
  const std::size_t begin = out.size();
  out += '"';
  if (append_characters(out, bytes.view())) {
    out += '"';
    return;
  }
  out.resize(begin);
  out += R"({"base64":")";
  append_base64(out, bytes.view());
  out += "\"}";
}

void append_json(std::string& out, const header_range& headers) {
  out += '[';
  for (const header& each : headers) {
    out += out.back() == '[' ? "[" : ",[";
    append_json(out, bytes_view(each.key));
    out += ',';
    append_json(out, each.value);
    out += ']';
  }
  out += ']';
}

void append_json_name(std::string& out, std::string_view name) {
  if (!out.empty() && out.back() != '{') out += ',';
  append_json(out, bytes_view(name));
  out += ':';
}

void escape_controls(std::string& json, std::size_t begin) {
  const std::string written = json.substr(begin);
  json.resize(begin);
  for (std::size_t at = 0; at < written.size(); ++at) {
    const auto byte = static_cast<unsigned char>(written[at]);
    if (byte == 0x7F) {
      append_escape(json, byte);
    } else if (byte == 0xC2 && static_cast<unsigned char>(written[at + 1]) < 0xA0) {
      append_escape(json, static_cast<unsigned char>(written[++at]));
    } else {
      json += written[at];
    }
  }
}

void append_json_line(std::string& out, const shown_record& record) {
  out += R"({"topic":)";
  append_json(out, bytes_view(record.topic));
  out += R"(,"partition":)";
  append_json(out, std::int64_t{record.partition});
  out += R"(,"offset":)";
  append_json(out, record.offset);
  out += R"(,"timestamp":)";
  append_json(out, record.timestamp);
  out += R"(,"key":)";
  append_part(out, record.key, record.key_schema);
  out += R"(,"value":)";
  append_part(out, record.value, record.value_schema);
  out += R"(,"headers":)";
  append_json(out, record.headers);
  if (!record.key_schema.empty()) out.append(R"(,"key_schema":)").append(record.key_schema);
  if (!record.value_schema.empty()) out.append(R"(,"value_schema":)").append(record.value_schema);
  out += "}\n";
}

}  // namespace kafka::cli
