// SPDX-License-Identifier: Apache-2.0
#include "schemas/avro_scalars.hpp"

#include <cmath>
#include <cstdlib>
#include <limits>

#include "base/syntax/base64.hpp"
#include "schemas/avro_logical.hpp"
#include "schemas/exact_number.hpp"
#include "schemas/schema_error.hpp"

namespace kafka::schemas {
namespace {

std::string describe_logical_type(const avro_type& type) {
  const std::string fraction = " with at most " + std::to_string(type.scale) + " digits after the point" +
                               (type.scale == 9 ? ", in the years 1678 to 2261" : "");
  switch (type.means) {
    case avro_type::logic::decimal:
      return "a decimal with at most " + std::to_string(type.precision - type.scale) + " digits before the point and " +
             std::to_string(type.scale) + " after it";
    case avro_type::logic::date:
      return R"(a date such as "2026-11-24")";
    case avro_type::logic::time:
      return R"(a time such as "08:15:30")" + fraction;
    case avro_type::logic::timestamp:
      return R"(a time such as "2026-11-24T08:15:30Z")" + fraction;
    case avro_type::logic::local_timestamp:
      return R"(a time without a zone such as "2026-11-24T08:15:30")" + fraction;
    case avro_type::logic::uuid:
    case avro_type::logic::none:
      break;
  }
  return "a UUID";
}

bool is_readable(const avro_type& type, std::string_view bytes) try {
  std::string shown;
  append_avro_bytes(shown, type, bytes);
  return true;
} catch (const schema_error&) {
  return false;
}

}  // namespace

std::optional<std::int64_t> avro_integer_of(const avro_type& type, const json_value& value) {
  if (value.is == json_value::kind::string && is_time(type)) return parse_avro_time(type, value.text);
  const auto number = exact_number::parse(value.raw);
  const auto out = number ? number->to_integer() : std::nullopt;
  if (out && type.is == avro_type::kind::int32 && (*out < INT32_MIN || *out > INT32_MAX)) return std::nullopt;
  return out;
}

std::optional<double> avro_real_of(const avro_type& type, const json_value& value) {
  using limits = std::numeric_limits<double>;
  if (value.text == "NaN") return limits::quiet_NaN();
  if (value.text == "Infinity") return limits::infinity();
  if (value.text == "-Infinity") return -limits::infinity();
  const auto number = exact_number::parse(value.raw);
  if (!number) return std::nullopt;
  // Without a decimal point, strtod does not depend on the locale. A float is not parsed as a double first, because
  // that would round twice.
  const std::string text =
      (value.raw.starts_with('-') ? "-0" : "0") + number->digits + 'e' + std::to_string(number->exponent);
  const double out = type.is == avro_type::kind::float32 ? static_cast<double>(std::strtof(text.c_str(), nullptr))
                                                         : std::strtod(text.c_str(), nullptr);
  return std::isinf(out) ? std::nullopt : std::optional(out);
}

std::optional<std::string> avro_bytes_of(const avro_type& type, const json_value& value) {
  const bool is_text = value.is == json_value::kind::string;
  if (type.means == avro_type::logic::decimal) return parse_avro_decimal(type, is_text ? value.text : value.raw);
  if (auto number = type.is_big_decimal ? parse_avro_big_decimal(is_text ? value.text : value.raw) : std::nullopt)
    return number;
  if (type.means == avro_type::logic::uuid) return parse_avro_uuid(value.text);
  std::string out;
  // Without padding, most words would be valid base64.
  if (!is_text || value.text.size() % 4 != 0 || !decode_any_base64(value.text, out)) return std::nullopt;
  if (type.is == avro_type::kind::fixed && out.size() != type.size) return std::nullopt;
  if (type.is_big_decimal && !is_readable(type, out)) return std::nullopt;
  return out;
}

std::string describe_avro_type(const avro_type& type) {
  using enum avro_type::kind;
  constexpr std::size_t listed_max = 200;
  if (type.means != avro_type::logic::none) return describe_logical_type(type);
  if (type.is_big_decimal) return "a number with at most " + std::to_string(avro_precision_max) + " digits";
  std::string list;
  const auto add = [&list](const std::string& name) {
    if (list.size() < listed_max) list += (list.empty() ? "" : ", ") + name;
    if (list.size() >= listed_max && !list.ends_with("...")) list += ", ...";
  };
  for (const std::string& each : type.symbols) add(each);
  for (const avro_type::branch& each : type.branches) add(each.type->name);
  switch (type.is) {
    case null:
      return "null";
    case int32:
      return "a 32-bit integer";
    case int64:
      return "a 64-bit integer";
    case bytes:
      return "bytes in base64";
    case fixed:
      return std::to_string(type.size) + " bytes in base64";
    case enumeration:
      return "one of the symbols " + list;
    case choice:
      return "a value of one of the types " + list;
    case array:
      return "an array";
    case record:
    case map:
      return "an object (" + type.name + ")";
    default:
      return "a " + type.name;
  }
}

}  // namespace kafka::schemas
