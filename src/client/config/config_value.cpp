// SPDX-License-Identifier: Apache-2.0
// The operations of a row of the configuration table: read, print and check its member.
#include <algorithm>
#include <array>
#include <charconv>
#include <limits>
#include <type_traits>

#include "base/error_parts.hpp"
#include "base/iso_duration.hpp"
#include "base/redact.hpp"
#include "base/sizes.hpp"
#include "base/syntax/pem.hpp"
#include "base/text.hpp"
#include "client/config/config_table.hpp"
#include "system/number.hpp"

namespace kafka::client {
namespace {

/// auto.offset.reset accepts `by_duration:PT1H`: a word and a value in one.
constexpr std::string_view by_duration_prefix = "by_duration:";

/// A fraction in the thousandths of the table. A value that is not a number, or is too large, becomes one outside every
/// range.
std::int64_t thousandths(double value) noexcept {
  constexpr double bound = 1e12;
  return value > -bound && value < bound ? static_cast<std::int64_t>(value * 1000 + (value < 0 ? -0.5 : 0.5))
                                         : std::numeric_limits<std::int64_t>::min();
}

std::string fraction_text(double value) {
  char text[32];
  return {text, std::to_chars(text, text + sizeof text, value).ptr};
}

template <class Value>
constexpr bool is_optional_v = std::is_same_v<Value, std::optional<std::int32_t>> ||
                               std::is_same_v<Value, std::optional<std::chrono::milliseconds>>;

template <class Value>
constexpr bool is_defaulted_v = std::is_same_v<Value, defaulted<bool, true>>;

/// Converts a member to the number that stands for it in the table, and back.
template <class Value>
std::int64_t as_number(const Value& value, std::int64_t unit) noexcept {
  if constexpr (std::is_same_v<Value, std::chrono::milliseconds>) {
    return value.count() / unit;
  } else if constexpr (is_optional_v<Value>) {
    return value ? as_number(*value, unit) : config_unset;
  } else {
    return static_cast<std::int64_t>(value);
  }
}

template <class Value>
Value from_number(std::int64_t number, std::int64_t unit) noexcept {
  if constexpr (std::is_same_v<Value, std::chrono::milliseconds>) {
    return std::chrono::milliseconds(number * unit);
  } else if constexpr (is_optional_v<Value>) {
    return number == config_unset ? Value{} : Value{from_number<typename Value::value_type>(number, unit)};
  } else if constexpr (std::is_same_v<Value, std::size_t>) {
    return size_limit(number);
  } else if constexpr (is_defaulted_v<Value>) {
    return number != 0;
  } else {
    return static_cast<Value>(number);
  }
}

/// Whether a member is handled as a number. Functions have no text form, and secrets none that may be shown.
template <class Value>
constexpr bool is_number_v = std::is_arithmetic_v<Value> || std::is_enum_v<Value> || is_defaulted_v<Value> ||
                             std::is_same_v<Value, std::chrono::milliseconds> || is_optional_v<Value>;

/// What a row says about its values, whatever its struct and its member are, so that the code for that is compiled
/// once.
struct value_rule {
  template <class Config>
  explicit value_rule(const config_row<Config>& row) noexcept
      : key(row.key),
        text_keys(row.text_keys),
        words(row.words),
        other_words(row.other_words),
        min(row.min),
        max(row.max),
        unit(row.unit),
        is_fraction(std::holds_alternative<double Config::*>(row.member)),
        is_wait(std::holds_alternative<std::chrono::milliseconds Config::*>(row.member) &&
                max == longest_wait.count() && unit == 1) {}

  std::string_view key;
  std::string_view text_keys;
  std::span<const config_word> words;
  std::span<const config_word> other_words;
  std::int64_t min;
  std::int64_t max;
  std::int64_t unit;
  bool is_fraction;
  /// Other times, such as how far back to read, are not waits.
  bool is_wait;
};

/// Whether the row accepts numbers, in addition to any words.
bool takes_numbers(const value_rule& rule) noexcept {
  return rule.min != rule.max;
}

/// Limits waits to what the protocol's numbers can express. A longer wait, above all milliseconds::max(), means "for
/// ever" and becomes the limit.
std::int64_t bounded(const value_rule& rule, std::int64_t value) noexcept {
  return rule.is_wait ? std::min(value, rule.max) : value;
}

bool is_allowed(const value_rule& rule, std::int64_t value) noexcept {
  if (takes_numbers(rule) && value >= rule.min && value <= rule.max) return true;
  return std::any_of(rule.words.begin(), rule.words.end(),
                     [value](const config_word& word) { return word.value == value; });
}

std::optional<std::int64_t> parse_in_range(const value_rule& rule, std::string_view text) noexcept {
  for (const std::span<const config_word> words : {rule.words, rule.other_words}) {
    for (const config_word& word : words) {
      // The text of by_duration describes a form, and is not a word itself.
      if (!word.text.starts_with(by_duration_prefix) && equal_ignoring_case(word.text, text)) return word.value;
    }
  }
  const std::optional<std::int64_t> number = parse_integer(text);
  if (!takes_numbers(rule) || !number) return std::nullopt;
  const std::int64_t value = bounded(rule, *number);
  if (value < rule.min || value > rule.max) return std::nullopt;
  return value;
}

std::string number_text(std::span<const config_word> words, std::int64_t value) {
  for (const config_word& word : words) {
    if (word.value == value) return std::string(word.text);
  }
  return std::to_string(value);
}

std::string allowed_values(const value_rule& rule) {
  std::string text;
  if (rule.is_fraction) {
    text = fraction_text(static_cast<double>(rule.min) / 1000) + " ... " +
           fraction_text(static_cast<double>(rule.max) / 1000);
  } else if (takes_numbers(rule)) {
    text = std::to_string(rule.min) + " ... " + std::to_string(rule.max);
  }
  for (const config_word& word : rule.words) {
    if (!text.empty()) text += ", ";
    text += word.text;
  }
  return text;
}

bool set_by_duration(consumer_config& config, std::string_view text) {
  if (text.size() < by_duration_prefix.size()) return false;
  if (!equal_ignoring_case(text.substr(0, by_duration_prefix.size()), by_duration_prefix)) return false;
  const auto duration = parse_iso_duration(text.substr(by_duration_prefix.size()));
  if (!duration) return false;
  config.offset_reset = offset_reset::by_duration;
  config.offset_reset_duration = *duration;
  return true;
}

bool is_reset(const config_row<consumer_config>& row) noexcept {
  return std::holds_alternative<offset_reset consumer_config::*>(row.member);
}

/// Quotes the value, so it is only for numbers and words, never for secrets.
error bad_number(const value_rule& rule, std::string_view text) {
  std::string cause(rule.key);
  cause += ": \"";
  cause += quotable(text);
  cause += !takes_numbers(rule) ? "\" is not one of "
           : rule.is_fraction   ? "\" is not a number in "
                                : "\" is not a whole number in ";
  cause += allowed_values(rule);
  return error_parts::mended_by(remedy::value, {client_errc::invalid_config, std::move(cause)});
}

/// Refuses a PEM text in the place of a file's name, without repeating it.
error check_file_name(const value_rule& rule, std::string_view text) {
  if (rule.text_keys.empty() || !is_pem(text)) return {};
  return error(client_errc::invalid_config, std::string(rule.key) +
                                                ": expects a file name but contains PEM text, which belongs in " +
                                                std::string(rule.text_keys));
}

error set_fraction(const value_rule& rule, double& member, std::string_view text) {
  const std::optional<double> value = system::parse_double(text);
  if (!value || !is_allowed(rule, thousandths(*value))) return bad_number(rule, text);
  member = *value;
  return {};
}

template <class Value>
error set_value(const value_rule& rule, Value& member, std::string_view text) {
  if constexpr (std::is_same_v<Value, std::string>) {
    if (error failure = check_file_name(rule, text)) return failure;
    member = std::string(text);
  } else if constexpr (std::is_same_v<Value, secret>) {
    member = secret(text);
  } else if constexpr (std::is_same_v<Value, double>) {
    return set_fraction(rule, member, text);
  } else if constexpr (is_number_v<Value>) {
    const std::optional<std::int64_t> number = parse_in_range(rule, text);
    if (!number) return bad_number(rule, text);
    member = from_number<Value>(*number, rule.unit);
  }
  return {};
}

template <class Value>
error check_value(const value_rule& rule, const Value& member) {
  if constexpr (std::is_same_v<Value, std::string>) {
    if (error failure = check_unjoined(rule.key, member)) return failure;
    return check_file_name(rule, member);
  } else if constexpr (std::is_same_v<Value, double>) {
    if (!is_allowed(rule, thousandths(member))) return bad_number(rule, fraction_text(member));
  } else if constexpr (is_number_v<Value>) {
    const std::int64_t value = bounded(rule, as_number(member, rule.unit));
    if (!is_allowed(rule, value)) return bad_number(rule, std::to_string(value));
  }
  return {};
}

template <class Value>
std::optional<std::string> value_text(const value_rule& rule, const Value& member) {
  if constexpr (std::is_same_v<Value, std::string>) {
    return member;
  } else if constexpr (std::is_same_v<Value, double>) {
    return fraction_text(member);
  } else if constexpr (is_number_v<Value>) {
    return number_text(rule.words, as_number(member, rule.unit));
  } else {
    return std::nullopt;
  }
}

template <class Value>
bool same_value(const Value& left, const Value& right) {
  if constexpr (requires { left == right; }) {
    return left == right;
  } else if constexpr (requires { static_cast<bool>(left); }) {
    return static_cast<bool>(left) == static_cast<bool>(right);
  } else {
    return true;
  }
}

/// The operations above for one type of member, without that type.
struct value_kind {
  error (*set)(const value_rule& rule, void* member, std::string_view text);
  error (*check)(const value_rule& rule, const void* member);
  std::optional<std::string> (*text)(const value_rule& rule, const void* member);
  bool (*same)(const void* left, const void* right);
};

template <class Value>
constexpr value_kind kind_of_value{
    .set = [](const value_rule& rule, void* member,
              std::string_view text) { return set_value(rule, *static_cast<Value*>(member), text); },
    .check = [](const value_rule& rule,
                const void* member) { return check_value(rule, *static_cast<const Value*>(member)); },
    .text = [](const value_rule& rule,
               const void* member) { return value_text(rule, *static_cast<const Value*>(member)); },
    .same =
        [](const void* left, const void* right) {
          return same_value(*static_cast<const Value*>(left), *static_cast<const Value*>(right));
        }};

template <class... Owners, class... Values>
const value_kind& kind_of(const std::variant<Values Owners::*...>& member) {
  static constexpr std::array kinds{&kind_of_value<Values>...};
  return *kinds.at(member.index());
}

/// The row's member in `config`. This is the only visit: each one compiles five functions for each of the many types of
/// members, and again for each struct.
template <class Config>
const void* member_in(const config_row<Config>& row, const Config& config) {
  return std::visit([&config](auto member) -> const void* { return member_of(config, member); }, row.member);
}

}  // namespace

template <class Config>
const config_row<Config>* find_config_row(std::string_view key) noexcept {
  for (const config_row<Config>& row : config_rows<Config>()) {
    if (!key.empty() && row.key == key) return &row;
  }
  return nullptr;
}

template <class Config>
error set_member(const config_row<Config>& row, Config& config, std::string_view text) {
  const std::string_view value = row.is_verbatim ? text : trimmed(text, " \t\r\n\f");
  if constexpr (std::is_same_v<Config, consumer_config>) {
    if (is_reset(row) && set_by_duration(config, value)) return {};
  }
  return kind_of(row.member).set(value_rule(row), const_cast<void*>(member_in(row, config)), value);
}

template <class Config>
std::optional<std::string> member_text(const config_row<Config>& row, const Config& config) {
  if (row.key.empty()) return std::nullopt;
  if constexpr (std::is_same_v<Config, consumer_config>) {
    if (is_reset(row) && config.offset_reset == offset_reset::by_duration)
      return std::string(by_duration_prefix) + iso_duration_text(config.offset_reset_duration);
  }
  return kind_of(row.member).text(value_rule(row), member_in(row, config));
}

template <class Config>
bool same_member(const config_row<Config>& row, const Config& left, const Config& right) {
  return kind_of(row.member).same(member_in(row, left), member_in(row, right));
}

template <class Config>
std::string range_text(const config_row<Config>& row) {
  return allowed_values(value_rule(row));
}

template <class Config>
error check_rows(const Config& config) {
  for (const config_row<Config>& row : config_rows<Config>()) {
    if (error failure = kind_of(row.member).check(value_rule(row), member_in(row, config))) return failure;
  }
  return {};
}

template <class Config>
void bound_waits(Config& config) {
  for (const config_row<Config>& row : config_rows<Config>()) {
    if (const auto* wait = std::get_if<std::chrono::milliseconds Config::*>(&row.member)) {
      config.** wait = std::chrono::milliseconds(bounded(value_rule(row), (config.**wait).count()));
    }
  }
  if constexpr (requires { config.connection; }) bound_waits(config.connection);
  if constexpr (requires { config.security; }) bound_waits(config.security);
}

template error check_rows(const security_config&);
template void bound_waits(security_config&);
template const config_row<security_config>* find_config_row(std::string_view) noexcept;
template error set_member(const config_row<security_config>&, security_config&, std::string_view);
template std::optional<std::string> member_text(const config_row<security_config>&, const security_config&);
template bool same_member(const config_row<security_config>&, const security_config&, const security_config&);
template std::string range_text(const config_row<security_config>&);

template error check_rows(const connection_config&);
template void bound_waits(connection_config&);
template const config_row<connection_config>* find_config_row(std::string_view) noexcept;
template error set_member(const config_row<connection_config>&, connection_config&, std::string_view);
template std::optional<std::string> member_text(const config_row<connection_config>&, const connection_config&);
template bool same_member(const config_row<connection_config>&, const connection_config&, const connection_config&);
template std::string range_text(const config_row<connection_config>&);

template error check_rows(const producer_config&);
template void bound_waits(producer_config&);
template const config_row<producer_config>* find_config_row(std::string_view) noexcept;
template error set_member(const config_row<producer_config>&, producer_config&, std::string_view);
template std::optional<std::string> member_text(const config_row<producer_config>&, const producer_config&);
template bool same_member(const config_row<producer_config>&, const producer_config&, const producer_config&);
template std::string range_text(const config_row<producer_config>&);

template error check_rows(const consumer_config&);
template void bound_waits(consumer_config&);
template const config_row<consumer_config>* find_config_row(std::string_view) noexcept;
template error set_member(const config_row<consumer_config>&, consumer_config&, std::string_view);
template std::optional<std::string> member_text(const config_row<consumer_config>&, const consumer_config&);
template bool same_member(const config_row<consumer_config>&, const consumer_config&, const consumer_config&);
template std::string range_text(const config_row<consumer_config>&);

template error check_rows(const admin_config&);
template void bound_waits(admin_config&);
template const config_row<admin_config>* find_config_row(std::string_view) noexcept;
template error set_member(const config_row<admin_config>&, admin_config&, std::string_view);
template std::optional<std::string> member_text(const config_row<admin_config>&, const admin_config&);
template bool same_member(const config_row<admin_config>&, const admin_config&, const admin_config&);
template std::string range_text(const config_row<admin_config>&);

}  // namespace kafka::client
