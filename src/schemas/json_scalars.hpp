// SPDX-License-Identifier: Apache-2.0
// Writes the strings and integers of JSON.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "schemas/output_buffer.hpp"

namespace kafka::schemas {

/// Appends a string with its quotes. Returns false if the text is not UTF-8; `out` may then have gained any bytes.
bool append_json_string(std::string& out, std::string_view text);
bool append_json_string(output_buffer& out, std::string_view text);
/// Appends the escape for a character below U+0100.
void append_json_escape(std::string& out, unsigned char byte);

void append_json_integer(std::string& out, std::int64_t number);

}  // namespace kafka::schemas
