// SPDX-License-Identifier: Apache-2.0
#include "cli/text/records/csv_record.hpp"

#include <algorithm>

#include "base/syntax/base64.hpp"
#include "base/syntax/utf8.hpp"
#include "cli/text/json_text.hpp"
#include "cli/text/shown_time.hpp"

namespace kafka::cli {
namespace {

/// Whether a text survives in a cell: UTF-8 without control characters, except those that spreadsheets know.
bool is_cell_text(std::string_view text) {
  while (!text.empty()) {
    const auto first = static_cast<unsigned char>(text.front());
    std::size_t length = 1;
    if (first >= 0x80) {
      length = character_length(text);
      if (length == 0 || (first == 0xC2 && static_cast<unsigned char>(text[1]) < 0xA0)) return false;
    } else if ((first < 0x20 && first != '\t' && first != '\n' && first != '\r') || first == 0x7F) {
      return false;
    }
    text.remove_prefix(length);
  }
  return true;
}

/// Such as `12.5`, `12,5` or `1e-3`.
bool is_unsigned_number(std::string_view text) {
  const auto skip = [&text](std::string_view characters, std::size_t most) {
    const std::size_t count = std::min({text.find_first_not_of(characters), text.size(), most});
    text.remove_prefix(count);
    return count > 0;
  };
  const auto skip_digits = [&] { return skip("0123456789", text.size()); };
  const bool has_whole = skip_digits();
  const bool has_fraction = skip(".,", 1) && skip_digits();
  if (skip("eE", 1)) {
    skip("+-", 1);
    if (!skip_digits()) return false;
  }
  return (has_whole || has_fraction) && text.empty();
}

bool starts_formula(std::string_view text) {
  // The last four are the full-width forms, which East Asian versions of Excel accept.
  constexpr std::string_view signs[] = {"=",           "+", "-", "@", "\xEF\xBC\x9D", "\xEF\xBC\x8B", "\xEF\xBC\x8D",
                                        "\xEF\xBC\xA0"};
  return std::ranges::any_of(signs, [text](std::string_view sign) { return text.starts_with(sign); });
}

/// Like text.find_first_of, which calls memchr for each character.
template <char... Wanted>
std::size_t find_any(std::string_view text, std::size_t from = 0) {
  for (; from < text.size(); ++from) {
    if (((text[from] == Wanted) || ...)) return from;
  }
  return std::string_view::npos;
}

/// Where a spreadsheet expects semicolons or tabs, it ignores the quotes of our cells, so a cell can begin inside one.
/// Returns the position of the next separator that a formula follows.
std::size_t find_inner_formula(std::string_view text, std::size_t from = 0) {
  for (; (from = find_any<';', '\t', '\r', '\n'>(text, from)) != std::string_view::npos; ++from) {
    if (starts_formula(text.substr(std::min(text.find_first_not_of('"', from + 1), text.size())))) break;
  }
  return from;
}

bool has_formula(std::string_view text) {
  if (text.starts_with('-') || text.starts_with('+')) return text.size() > 1 && !is_unsigned_number(text.substr(1));
  return starts_formula(text.substr(std::min(text.find_first_not_of(" \t\r\n"), text.size()))) ||
         find_inner_formula(text) != std::string_view::npos;
}

/// Quotes a text if any reader could take it for something else. Readers guess the separator, and some remove spaces.
void append_cell(std::string& out, std::string_view text) {
  const bool spaces = text.starts_with(' ') || text.ends_with(' ');
  if (!spaces && find_any<',', ';', '\t', '"', '\r', '\n'>(text) == std::string_view::npos) {
    out += text;
    return;
  }
  out += '"';
  for (const char c : text) {
    if (c == '"') out += c;
    out += c;
  }
  out += '"';
}

void append_bytes(std::string& out, bytes_view bytes) {
  if (bytes.is_null()) {
    out += csv_null;
  } else if (bytes.view() == csv_null || bytes.view().starts_with(csv_base64) || !is_cell_text(bytes.view()) ||
             has_formula(bytes.view())) {
    out += csv_base64;
    append_base64(out, bytes.view());
  } else {
    append_cell(out, bytes.view());
  }
}

void append_headers_cell(std::string& out, const shown_record& record) {
  std::string json;
  append_json(json, record.headers);
  const auto add = [&json](std::string_view name, std::string_view description) {
    json.pop_back();
    json.append(json.size() > 1 ? ",[\"" : "[\"").append(name).append("\",").append(description).append("]]");
  };
  if (record.exports_key_schema) add("key_schema", record.key_schema);
  if (record.exports_value_schema) add("value_schema", record.value_schema);
  if (json == "[]") return;
  escape_controls(json, 0);
  // In this JSON, the only such separator is a semicolon in a string.
  for (std::size_t at = 0; (at = find_inner_formula(json, at)) != std::string::npos;) json.replace(at, 1, "\\u003b");
  append_cell(out, json);
}

}  // namespace

void append_csv_heading(std::string& out) {
  out += "topic,partition,offset,timestamp,key,value,headers\n";
}

void append_csv_row(std::string& out, const shown_record& record) {
  append_bytes(out, bytes_view(record.topic));
  out += ',';
  append_json(out, std::int64_t{record.partition});
  out += ',';
  append_json(out, record.offset);
  out += ',';
  if (!append_utc_time(out, record.timestamp) && record.timestamp != -1) append_json(out, record.timestamp);
  out += ',';
  append_bytes(out, record.key);
  out += ',';
  append_bytes(out, record.value);
  out += ',';
  append_headers_cell(out, record);
  out += '\n';
}

}  // namespace kafka::cli
