// SPDX-License-Identifier: Apache-2.0
#include "cli/text/records/csv_record.hpp"

#include "cli/text/json_text.hpp"
#include "cli/text/shown_time.hpp"
#include "cli/text/utf8.hpp"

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

/// Quotes a text if any reader could take it for something else. Readers guess the separator, and some remove spaces.
void append_cell(std::string& out, std::string_view text) {
  const bool spaces = text.starts_with(' ') || text.ends_with(' ');
  if (!spaces && text.find_first_of(",;\t\"\r\n") == std::string_view::npos) {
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
  } else if (bytes.view() == csv_null || bytes.view().starts_with(csv_base64) || !is_cell_text(bytes.view())) {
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
  if (record.has_original_key) add("key_schema", record.key_schema);
  if (record.has_original_value) add("value_schema", record.value_schema);
  if (json == "[]") return;
  escape_controls(json, 0);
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
  if (!append_utc_time(out, record.timestamp) && record.timestamp >= 0) append_json(out, record.timestamp);
  out += ',';
  append_bytes(out, record.key);
  out += ',';
  append_bytes(out, record.value);
  out += ',';
  append_headers_cell(out, record);
  out += '\n';
}

}  // namespace kafka::cli
