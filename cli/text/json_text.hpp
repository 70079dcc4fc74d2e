// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "cli/text/records/shown_record.hpp"

// Appends JSON, as kafka-cli prints it, to a buffer. Writing a record as a line must cost no more than reading it.
namespace kafka::cli {

/// Bytes become a string if they are UTF-8, else {"base64":"..."}. Null stays null.
void append_json(std::string& out, bytes_view bytes);
void append_json(std::string& out, std::int64_t number);

/// [["name","value"],...]
void append_json(std::string& out, const header_range& headers);

/// `"name":`, with a comma before it unless it is the first of its object.
void append_json_name(std::string& out, std::string_view name);

/// {"topic","partition","offset","timestamp","key","value","headers":[["name","value"],...]} and a line feed.
/// "key_schema" and "value_schema" follow if the record has them.
void append_json_line(std::string& out, const shown_record& record);

/// Escapes the control characters that JSON allows in strings (U+007F to U+009F), from position `begin` on. A terminal
/// would execute them.
void escape_controls(std::string& json, std::size_t begin);

}  // namespace kafka::cli
