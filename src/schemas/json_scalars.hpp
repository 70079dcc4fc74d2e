// SPDX-License-Identifier: Apache-2.0
// Writes the strings and numbers of JSON.
#pragma once

#include <charconv>
#include <cmath>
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

/// Most numbers have few digits after the point, and these are much quicker to write as two integers. Returns false,
/// and appends nothing, for any other number.
[[nodiscard]] inline bool append_short_double(output_buffer& out, double value) {
  const double size = std::abs(value);
  const std::int64_t millionths = size >= 1e-3 && size < 1e9 ? static_cast<std::int64_t>(size * 1e6 + 0.5) : -1;
  if (static_cast<double>(millionths) / 1e6 != size) return false;
  append_up_to<20>(out, [&](char* at) {
    if (value < 0) *at++ = '-';
    char* const point = std::to_chars(at, at + 10, static_cast<std::uint32_t>(millionths / 1'000'000)).ptr;
    // The leading 1 keeps the zeros after it, and then gives way to the point.
    at = std::to_chars(point, point + 7, static_cast<std::uint32_t>(1'000'000 + millionths % 1'000'000)).ptr;
    *point = '.';
    while (at > point + 2 && at[-1] == '0') --at;
    return at;
  });
  return true;
}

}  // namespace kafka::schemas
