// SPDX-License-Identifier: Apache-2.0
#include "schemas/avro_logical.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/syntax/base64.hpp"
#include "base/syntax/iso_time.hpp"
#include "base/syntax/uuid_text.hpp"
#include "base/text.hpp"
#include "schemas/avro_binary.hpp"
#include "schemas/exact_number.hpp"
#include "schemas/json_scalars.hpp"
#include "schemas/schema_error.hpp"

namespace kafka::schemas {
namespace {

constexpr std::int64_t seconds_per_day = 86'400;

constexpr std::int64_t power_of_ten(std::size_t exponent) noexcept {
  std::int64_t out = 1;
  for (; exponent > 0; --exponent) out *= 10;
  return out;
}

/// Divides `value`, rounding down, and returns the remainder.
std::int64_t split_off(std::int64_t& value, std::int64_t divisor) noexcept {
  const std::int64_t rest = value % divisor;
  value = value / divisor - (rest < 0 ? 1 : 0);
  return rest < 0 ? rest + divisor : rest;
}

/// Writes `before`, and then a number with leading zeros.
char* put_digits(char* to, char before, std::int64_t value, std::size_t count) noexcept {
  *to++ = before;
  for (std::size_t at = count; at > 0; --at, value /= 10) to[at - 1] = static_cast<char>('0' + value % 10);
  return to + count;
}

/// Removes the fraction of a second from the beginning of `text`, and returns it in the type's unit.
std::optional<std::int64_t> take_fraction(std::string_view& text, std::size_t scale) {
  if (text.empty()) return 0;
  const std::string_view digits = text.substr(1, text.find_first_not_of("0123456789", 1) - 1);
  if (digits.empty() || digits.find_first_not_of('0', scale) != std::string_view::npos) return std::nullopt;
  text.remove_prefix(1 + digits.size());
  std::int64_t out = 0;
  for (std::size_t at = 0; at < scale; ++at) out = out * 10 + (at < digits.size() ? digits[at] - '0' : 0);
  return out;
}

void negate(std::string& bytes) noexcept {
  unsigned carry = 1;
  for (auto byte = bytes.rbegin(); byte != bytes.rend(); ++byte, carry >>= 8U) {
    carry += 0xFFU ^ static_cast<unsigned char>(*byte);
    *byte = static_cast<char>(carry);
  }
}

bool has_sign_bit(std::string_view bytes) noexcept {
  return !bytes.empty() && static_cast<unsigned char>(bytes[0]) >= 0x80;
}

/// Removes the bytes that only repeat the sign.
std::string_view shortest(std::string_view bytes) noexcept {
  const bool is_negative = has_sign_bit(bytes);
  while (bytes.size() > 1 && bytes[0] == (is_negative ? '\xFF' : '\0') && has_sign_bit(bytes.substr(1)) == is_negative)
    bytes.remove_prefix(1);
  return bytes;
}

void append_magnitude(std::string& out, std::string_view bytes) {
  if (bytes.size() < sizeof(std::int64_t)) {
    std::int64_t value = has_sign_bit(bytes) ? -1 : 0;
    for (const char byte : bytes) value = value * 256 + static_cast<unsigned char>(byte);
    return append_json_integer(out, value < 0 ? -value : value);
  }
  std::string rest(bytes);
  if (has_sign_bit(rest)) negate(rest);
  const std::size_t begin = out.size();
  constexpr int group_digits = 16;
  constexpr auto group = static_cast<std::uint64_t>(power_of_ten(group_digits));
  while (rest.find_first_not_of('\0') != std::string::npos) {
    std::uint64_t carry = 0;
    for (char& byte : rest) {
      carry = carry << 8U | static_cast<unsigned char>(byte);
      byte = static_cast<char>(carry / group);
      carry %= group;
    }
    for (int left = group_digits; left > 0; --left, carry /= 10) out += static_cast<char>('0' + carry % 10);
  }
  out.resize(out.find_last_not_of('0') + 1);
  std::reverse(out.begin() + static_cast<std::ptrdiff_t>(begin), out.end());
}

/// `bytes` is a big-endian two's complement number.
void append_decimal(std::string& out, std::string_view bytes, std::int64_t scale) {
  bytes = shortest(bytes);
  // The conversion takes quadratic time.
  if (bytes.size() > avro_precision_max / 2) throw schema_error("a decimal is larger than its precision");
  if (has_sign_bit(bytes)) out += '-';
  const std::size_t begin = out.size();
  append_magnitude(out, bytes);
  if (scale == 0) return;
  if (scale < 0 || std::cmp_greater(scale, avro_precision_max)) return append_json_integer(out += 'e', -scale);
  const auto fraction = static_cast<std::size_t>(scale);
  if (const std::size_t digits = out.size() - begin; digits <= fraction) out.insert(begin, fraction + 1 - digits, '0');
  out.insert(out.size() - fraction, 1, '.');
}

/// The shortest two's complement of `number` times ten to the power of `scale`. Empty if that has a fraction, or more
/// digits than `precision`.
std::optional<std::string> unscaled_bytes(const exact_number& number, std::int64_t scale, std::size_t precision) {
  const std::int64_t zeros = number.digits.empty() ? 0 : number.exponent + scale;
  if (zeros < 0 || std::cmp_greater(std::ssize(number.digits) + zeros, precision)) return std::nullopt;
  const std::string digits = number.digits + std::string(static_cast<std::size_t>(zeros), '0');
  std::string bytes(digits.size() / 2 + 2, '\0');
  for (const char digit : digits) {
    auto carry = static_cast<unsigned>(digit - '0');
    for (auto byte = bytes.rbegin(); byte != bytes.rend(); ++byte, carry >>= 8U) {
      carry += 10U * static_cast<unsigned char>(*byte);
      *byte = static_cast<char>(carry);
    }
  }
  if (number.is_negative) negate(bytes);
  return std::string(shortest(bytes));
}

}  // namespace

char* write_avro_time(char* end, const avro_type& type, std::int64_t value) noexcept {
  using enum avro_type::logic;
  constexpr std::int64_t year_0 = -719'528;
  constexpr std::int64_t year_10000 = 2'932'897;
  std::int64_t days = value;
  const std::int64_t fraction = split_off(days, power_of_ten(type.scale));
  const std::int64_t second = type.means == date ? 0 : split_off(days, seconds_per_day);
  if (type.means == time ? days != 0 : days < year_0 || days >= year_10000) return nullptr;
  if (type.means != time) {
    const std::chrono::year_month_day day{std::chrono::sys_days(std::chrono::days(days))};
    end = put_digits(end, '"', static_cast<int>(day.year()), 4);
    end = put_digits(end, '-', static_cast<unsigned>(day.month()), 2);
    end = put_digits(end, '-', static_cast<unsigned>(day.day()), 2);
  }
  if (type.means != date) {
    end = put_digits(end, type.means == time ? '"' : 'T', second / 3600, 2);
    end = put_digits(end, ':', second / 60 % 60, 2);
    end = put_digits(end, ':', second % 60, 2);
    if (fraction != 0) end = put_digits(end, '.', fraction, type.scale);
  }
  if (type.means == timestamp) *end++ = 'Z';
  *end++ = '"';
  return end;
}

std::optional<std::int64_t> parse_avro_time(const avro_type& type, std::string_view text) {
  using enum avro_type::logic;
  constexpr std::size_t date_size = 10;
  constexpr std::size_t after_seconds = 19;
  const std::string_view day = type.means == time ? "1970-01-01T" : "";
  const std::string_view head = text.substr(0, text.find_first_of(".,"));
  std::string_view zone = text.substr(head.size());
  if (type.means == date && text.size() != date_size) return std::nullopt;
  if (!zone.empty() && day.size() + head.size() != after_seconds) return std::nullopt;
  const auto fraction = take_fraction(zone, type.scale);
  char joined[avro_time_length_max];
  if (day.size() + head.size() + zone.size() > sizeof joined) return std::nullopt;
  char* end = joined;
  for (const std::string_view part : {day, head, zone}) end = std::ranges::copy(part, end).out;
  const std::string_view whole(joined, end);
  if (type.means != timestamp && whole.find_first_of("Zz+-", date_size) != std::string::npos) return std::nullopt;
  const auto milliseconds = parse_iso_time(whole);
  if (!fraction || !milliseconds) return std::nullopt;
  const std::int64_t seconds = *milliseconds / 1000;
  if (type.means == date) return seconds / seconds_per_day;
  // With nanoseconds, the first and the last second of the range are only partly inside it.
  const std::int64_t unit = power_of_ten(type.scale);
  if (seconds >= 0)
    return seconds > (INT64_MAX - *fraction) / unit ? std::nullopt : std::optional(seconds * unit + *fraction);
  const std::int64_t before = unit - *fraction;
  return seconds + 1 < (INT64_MIN + before) / unit ? std::nullopt : std::optional((seconds + 1) * unit - before);
}

std::optional<std::string> parse_avro_decimal(const avro_type& type, std::string_view text) {
  const auto number = exact_number::parse(text);
  auto bytes = number ? unscaled_bytes(*number, static_cast<std::int64_t>(type.scale), type.precision) : std::nullopt;
  if (bytes && type.is == avro_type::kind::fixed)
    bytes->insert(0, type.size - bytes->size(), number->is_negative ? '\xFF' : '\0');
  return bytes;
}

std::optional<std::string> parse_avro_big_decimal(std::string_view text) {
  const auto number = exact_number::parse(text);
  if (!number) return std::nullopt;
  const std::string_view mantissa = text.substr(0, text.find_first_of("eE"));
  const std::size_t point = mantissa.find('.');
  const std::int64_t fraction = point == std::string_view::npos ? 0 : std::ssize(mantissa.substr(point + 1));
  const auto power = exact_number::parse(std::string("1").append(text.substr(mantissa.size())));
  const std::int64_t scale = fraction - (power ? power->exponent : 0);
  const auto digits = unscaled_bytes(*number, scale, avro_precision_max);
  if (!digits || !std::in_range<std::int32_t>(scale)) return std::nullopt;
  std::string out;
  avro_output to(out);
  to.put_bytes(*digits);
  to.put_long(scale);
  return out;
}

void append_avro_bytes(std::string& out, const avro_type& type, std::string_view bytes) {
  if (type.means == avro_type::logic::decimal) return append_decimal(out, bytes, static_cast<std::int64_t>(type.scale));
  if (type.is_big_decimal) {
    avro_input both(bytes);
    const std::string_view digits = both.take_bytes();
    append_decimal(out, digits, both.take_int());
    return both.expect_end();
  }
  out += '"';
  type.means == avro_type::logic::uuid ? append_uuid_text(out, bytes) : append_base64(out, bytes);
  out += '"';
}

std::optional<std::string> parse_avro_uuid(std::string_view text) {
  const auto bytes = parse_uuid_text(text);
  if (!bytes) return std::nullopt;
  return std::string(bytes->begin(), bytes->end());
}

}  // namespace kafka::schemas
