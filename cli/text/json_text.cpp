// SPDX-License-Identifier: Apache-2.0
#include "cli/text/json_text.hpp"

#include "base/syntax/base64.hpp"
#include "schemas/json_scalars.hpp"

namespace kafka::cli {
namespace {

/// A decoded key or value is JSON already.
void append_part(std::string& out, bytes_view data, std::string_view schema) {
  schema.empty() || schema == undecoded_schema ? append_json(out, data) : void(out += data.view());
}

}  // namespace

void append_json(std::string& out, std::int64_t number) {
  schemas::append_json_integer(out, number);
}

void append_json(std::string& out, bytes_view bytes) {
  if (bytes.is_null()) {
    out += "null";
    return;
  }
  const std::size_t begin = out.size();
  if (schemas::append_json_string(out, bytes.view())) return;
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
      schemas::append_json_escape(json, byte);
    } else if (byte == 0xC2 && static_cast<unsigned char>(written[at + 1]) < 0xA0) {
      schemas::append_json_escape(json, static_cast<unsigned char>(written[++at]));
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
