// SPDX-License-Identifier: Apache-2.0
// The JSON values that each scalar type of Avro accepts. Each function returns nothing for any other value.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "schemas/avro_schema.hpp"

namespace kafka::schemas {

/// For int and long: an integer in range, or a time if that is the logical type.
[[nodiscard]] std::optional<std::int64_t> avro_integer_of(const avro_type& type, const json_value& value);
/// For float and double: a number in range, rounded to the type, or "NaN", "Infinity" or "-Infinity".
[[nodiscard]] std::optional<double> avro_real_of(const avro_type& type, const json_value& value);
/// For bytes and fixed: base64 of the right size, or a decimal or UUID if that is the logical type.
[[nodiscard]] std::optional<std::string> avro_bytes_of(const avro_type& type, const json_value& value);

/// What the type accepts, for errors: "a string".
[[nodiscard]] std::string describe_avro_type(const avro_type& type);

}  // namespace kafka::schemas
