// SPDX-License-Identifier: Apache-2.0
// The operations of a row of the configuration table: read, print and check its member.
#include <algorithm>
#include <charconv>
#include <limits>
#include <type_traits>

#include "base/error_parts.hpp"
#include "base/iso_duration.hpp"
#include "base/pem.hpp"
#include "client/config/config_table.hpp"

namespace kafka::client {
namespace {

/// auto.offset.reset accepts `by_duration:PT1H`: a word and a value in one.
constexpr std::string_view by_duration_prefix = "by_duration:";

std::string_view trimmed(std::string_view text) noexcept {
  constexpr std::string_view space = " \t\r\n\f";
  const auto first = text.find_first_not_of(space);
  if (first == std::string_view::npos) return {};
  return text.substr(first, text.find_last_not_of(space) - first + 1);
}

bool same_word(std::string_view left, std::string_view right) noexcept {
  const auto lower = [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; };
  return std::equal(left.begin(), left.end(), right.begin(), right.end(),
                    [lower](char a, char b) { return lower(a) == lower(b); });
}

std::optional<std::int64_t> parse_number(std::string_view text) noexcept {
  std::int64_t value = 0;
  const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (failure != std::errc{} || end != text.data() + text.size()) return std::nullopt;
  return value;
}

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

/// Converts a member to the number that stands for it in the table, and back.
template <class Value>
std::int64_t as_number(const Value& value, std::int64_t unit) noexcept {
  if constexpr (std::is_same_v<Value, std::chrono::milliseconds>) {
    return value.count() / unit;
  } else if constexpr (std::is_same_v<Value, double>) {
    return thousandths(value);
  } else if constexpr (std::is_same_v<Value, std::optional<std::int32_t>>) {
    return value ? *value : config_unset;
  } else {
    return static_cast<std::int64_t>(value);
  }
}

template <class Value>
Value from_number(std::int64_t number, std::int64_t unit) noexcept {
  if constexpr (std::is_same_v<Value, std::chrono::milliseconds>) {
    return std::chrono::milliseconds(number * unit);
  } else if constexpr (std::is_same_v<Value, std::optional<std::int32_t>>) {
    return number == config_unset ? Value{} : Value{static_cast<std::int32_t>(number)};
  } else {
    return static_cast<Value>(number);
  }
}

/// Whether a member is handled as a number. Functions have no text form, and secrets none that may be shown.
template <class Value>
constexpr bool is_number_v =
    std::is_arithmetic_v<Value> || std::is_enum_v<Value> || std::is_same_v<Value, std::chrono::milliseconds> ||
    std::is_same_v<Value, std::optional<std::int32_t>>;

/// Whether the row accepts numbers, in addition to any words.
template <class Config>
bool takes_numbers(const config_row<Config>& row) noexcept {
  return row.min != row.max;
}

/// Limits waits to what the protocol's numbers can express. A longer wait, above all milliseconds::max(), means "for
/// ever" and becomes the limit. Other times, such as how far back to read, are not waits.
template <class Value, class Config>
constexpr std::int64_t bounded(const config_row<Config>& row, std::int64_t value) noexcept {
  const bool is_wait = std::is_same_v<Value, std::chrono::milliseconds> && row.max == longest_wait.count();
  return is_wait ? std::min(value, row.max) : value;
}

template <class Config>
bool is_allowed(const config_row<Config>& row, std::int64_t value) noexcept {
  if (takes_numbers(row) && value >= row.min && value <= row.max) return true;
  return std::any_of(row.words.begin(), row.words.end(),
                     [value](const config_word& word) { return word.value == value; });
}

template <class Value, class Config>
std::optional<std::int64_t> parse_in_range(const config_row<Config>& row, std::string_view text) noexcept {
  for (const std::span<const config_word> words : {row.words, row.other_words}) {
    for (const config_word& word : words) {
      // The text of by_duration describes a form, and is not a word itself.
      if (!word.text.starts_with(by_duration_prefix) && same_word(word.text, text)) return word.value;
    }
  }
  const std::optional<std::int64_t> number = parse_number(text);
  if (!takes_numbers(row) || !number) return std::nullopt;
  const std::int64_t value = bounded<Value>(row, *number);
  if (value < row.min || value > row.max) return std::nullopt;
  return value;
}

bool set_by_duration(consumer_config& config, std::string_view text) {
  if (text.size() < by_duration_prefix.size()) return false;
  if (!same_word(text.substr(0, by_duration_prefix.size()), by_duration_prefix)) return false;
  const auto duration = parse_iso_duration(text.substr(by_duration_prefix.size()));
  if (!duration) return false;
  config.offset_reset = consumer_config::reset::by_duration;
  config.offset_reset_duration = *duration;
  return true;
}
template <class Config>
bool set_by_duration(Config&, std::string_view) {
  return false;
}

std::optional<std::string> by_duration_text(const consumer_config& config) {
  if (config.offset_reset != consumer_config::reset::by_duration) return std::nullopt;
  return std::string(by_duration_prefix) + iso_duration_text(config.offset_reset_duration);
}
template <class Config>
std::optional<std::string> by_duration_text(const Config&) {
  return std::nullopt;
}

/// Quotes the value. That must never happen to a secret, so this does not compile for secrets.
template <class Value, class Config>
  requires(!std::same_as<Value, secret>)
error bad_value(const config_row<Config>& row, std::string_view text) {
  std::string cause(row.key);
  cause += ": \"";
  cause += text;
  cause += !takes_numbers(row)             ? "\" is none of "
           : std::is_same_v<Value, double> ? "\" is not a number in "
                                           : "\" is not a whole number in ";
  cause += range_text(row);
  return error_parts::mended_by(remedy::value, {client_errc::invalid_config, std::move(cause)});
}

/// Refuses a PEM text in the place of a file's name, without repeating it.
template <class Config>
error check_file_name(const config_row<Config>& row, std::string_view text) {
  if (row.text_keys.empty() || !is_pem(text)) return {};
  return error(client_errc::invalid_config, std::string(row.key) +
                                                ": takes the name of a file, and has PEM text, which belongs into " +
                                                std::string(row.text_keys));
}

template <class Config>
error set_fraction(const config_row<Config>& row, double& member, std::string_view text) {
  double value = 0;
  const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), value);
  if (failure != std::errc{} || end != text.data() + text.size() || !is_allowed(row, thousandths(value)))
    return bad_value<double>(row, text);
  member = value;
  return {};
}

template <class Config>
error check_row(const config_row<Config>& row, const Config& config) {
  return std::visit(
      [&](auto member) -> error {
        using value_type = std::remove_cvref_t<decltype(config.*member)>;
        if constexpr (is_number_v<value_type>) {
          const std::int64_t value = bounded<value_type>(row, as_number(config.*member, row.unit));
          if (is_allowed(row, value)) return {};
          if constexpr (std::is_same_v<value_type, double>) {
            return bad_value<value_type>(row, fraction_text(config.*member));
          } else {
            return bad_value<value_type>(row, std::to_string(value));
          }
        } else if constexpr (std::is_same_v<value_type, std::string>) {
          return check_file_name(row, config.*member);
        }
        return {};
      },
      row.member);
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
  const std::string_view value = row.is_verbatim ? text : trimmed(text);
  return std::visit(
      [&](auto member) -> error {
        using value_type = std::remove_cvref_t<decltype(config.*member)>;
        if constexpr (std::is_same_v<value_type, std::string>) {
          if (error failure = check_file_name(row, value)) return failure;
          config.*member = std::string(value);
        } else if constexpr (std::is_same_v<value_type, secret>) {
          config.*member = secret(value);
        } else if constexpr (std::is_same_v<value_type, double>) {
          return set_fraction(row, config.*member, value);
        } else if constexpr (is_number_v<value_type>) {
          if constexpr (std::is_same_v<value_type, consumer_config::reset>) {
            if (set_by_duration(config, value)) return {};
          }
          const std::optional<std::int64_t> number = parse_in_range<value_type>(row, value);
          if (!number) return bad_value<value_type>(row, value);
          config.*member = from_number<value_type>(*number, row.unit);
        }
        return {};
      },
      row.member);
}

template <class Config>
std::optional<std::string> member_text(const config_row<Config>& row, const Config& config) {
  if (row.key.empty()) return std::nullopt;
  return std::visit(
      [&](auto member) -> std::optional<std::string> {
        using value_type = std::remove_cvref_t<decltype(config.*member)>;
        if constexpr (std::is_same_v<value_type, std::string>) {
          return config.*member;
        } else if constexpr (std::is_same_v<value_type, double>) {
          return fraction_text(config.*member);
        } else if constexpr (is_number_v<value_type>) {
          if constexpr (std::is_same_v<value_type, consumer_config::reset>) {
            if (auto text = by_duration_text(config)) return text;
          }
          const std::int64_t value = as_number(config.*member, row.unit);
          for (const config_word& word : row.words) {
            if (word.value == value) return std::string(word.text);
          }
          return std::to_string(value);
        } else {
          return std::nullopt;
        }
      },
      row.member);
}

template <class Config>
bool same_member(const config_row<Config>& row, const Config& left, const Config& right) {
  return std::visit(
      [&](auto member) {
        if constexpr (requires { left.*member == right.*member; }) {
          return left.*member == right.*member;
        } else if constexpr (requires { static_cast<bool>(left.*member); }) {
          return static_cast<bool>(left.*member) == static_cast<bool>(right.*member);
        } else {
          return true;
        }
      },
      row.member);
}

template <class Config>
std::string range_text(const config_row<Config>& row) {
  std::string text;
  if (std::holds_alternative<double Config::*>(row.member)) {
    text = fraction_text(static_cast<double>(row.min) / 1000) + " ... " +
           fraction_text(static_cast<double>(row.max) / 1000);
  } else if (takes_numbers(row)) {
    text = std::to_string(row.min) + " ... " + std::to_string(row.max);
  }
  for (const config_word& word : row.words) {
    if (!text.empty()) text += ", ";
    text += word.text;
  }
  return text;
}

template <class Config>
error check_rows(const Config& config) {
  for (const config_row<Config>& row : config_rows<Config>()) {
    if (error failure = check_row(row, config)) return failure;
  }
  return {};
}

template <class Config>
void bound_waits(Config& config) {
  for (const config_row<Config>& row : config_rows<Config>()) {
    if (const auto* wait = std::get_if<std::chrono::milliseconds Config::*>(&row.member)) {
      config.** wait = std::chrono::milliseconds(bounded<std::chrono::milliseconds>(row, (config.**wait).count()));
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
