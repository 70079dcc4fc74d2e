// SPDX-License-Identifier: Apache-2.0
// The JSON of Avro's logical types.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "schemas/avro_schema.hpp"

namespace kafka::schemas {

/// Whether the type is a date, a time or a timestamp.
[[nodiscard]] inline bool is_time(const avro_type& type) noexcept {
  return type.means >= avro_type::logic::date;
}

inline constexpr std::size_t avro_time_length_max = 40;

/// Writes a JSON string in ISO 8601, and returns its end. Null if the time is outside the years 0 to 9999, or the day.
[[nodiscard]] char* write_avro_time(char* to, const avro_type& type, std::int64_t value) noexcept;
/// Empty if the text is no such time, or is more precise than the type.
[[nodiscard]] std::optional<std::int64_t> parse_avro_time(const avro_type& type, std::string_view text);

/// The bytes of a decimal, padded for a fixed. Empty if the text is not a number that fits precision and scale.
[[nodiscard]] std::optional<std::string> parse_avro_decimal(const avro_type& type, std::string_view text);
/// The bytes of a big-decimal with the scale that the text has. Empty if that is no number, or has too many digits.
[[nodiscard]] std::optional<std::string> parse_avro_big_decimal(std::string_view text);

/// Appends the JSON of bytes or a fixed: a decimal with all digits of its scale, a UUID with hyphens, or else base64.
/// Throws schema_error for a decimal that is malformed, or far larger than any precision.
void append_avro_bytes(std::string& out, const avro_type& type, std::string_view bytes);
[[nodiscard]] std::optional<std::string> parse_avro_uuid(std::string_view text);

}  // namespace kafka::schemas
