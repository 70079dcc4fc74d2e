// SPDX-License-Identifier: Apache-2.0
#include "bench/program/single/quantities.hpp"

#include <array>
#include <cmath>
#include <cstdio>
#include <optional>

#include "bench/program/units.hpp"
#include "cli/text/usage_error.hpp"
#include "system/number.hpp"

namespace kafka::bench {
namespace {

struct quantity_kind {
  std::optional<double> (*parse)(std::string_view text);
  /// How many of the option's units make one of `parse`.
  double scale;
  bool is_whole;
  const char* expected;
};

std::string range_complaint(const std::string& text, double least, double most) {
  return '"' + text + "\" is not between " + number_text(least) + " and " + number_text(most);
}

CLI::Validator quantity_validator(quantity_kind kind, double least, double most) {
  const auto convert = [=](std::string& text) -> std::string {
    std::optional<double> value = system::parse_double(text);
    if (!value && (value = kind.parse(text))) *value *= kind.scale;
    if (!value || (kind.is_whole && std::abs(*value - std::round(*value)) > 1e-6))
      return '"' + text + "\" is not " + kind.expected;
    if (!(*value >= least && *value <= most)) return range_complaint(text, least, most);
    std::array<char, 40> digits{};
    std::snprintf(digits.data(), digits.size(), kind.is_whole ? "%.0f" : "%.9f", *value);
    // A double would round a long integer.
    if (text.find_first_not_of("0123456789") != std::string::npos) text = digits.data();
    return {};
  };
  return {convert, ""};
}

}  // namespace

CLI::Validator as_count(double least, double most) {
  return quantity_validator({parse_count, 1, true, "a whole number, such as 2500 or 10k"}, least, most);
}

CLI::Validator as_bytes(double least, double most) {
  return quantity_validator({parse_bytes, 1, true, "a number of bytes, such as 100, 1kB or 1KiB"}, least, most);
}

CLI::Validator as_seconds(double least, double most) {
  return quantity_validator({parse_seconds, 1, false, "a number of seconds, or a duration such as 500ms or 2m"}, least,
                            most);
}

CLI::Validator as_milliseconds(double least, double most) {
  return quantity_validator({parse_seconds, 1e3, false, "a number of milliseconds, or a duration such as 2s"}, least,
                            most);
}

CLI::Validator as_whole_milliseconds(double least, double most) {
  return quantity_validator({parse_seconds, 1e3, true, "a whole number of milliseconds, or a duration such as 2s"},
                            least, most);
}

CLI::Validator as_microseconds(double least, double most) {
  return quantity_validator({parse_seconds, 1e6, true, "a whole number of microseconds, or a duration such as 1ms"},
                            least, most);
}

double rate_option(const std::string& text, std::size_t value_bytes, double least) {
  constexpr double most = 1e9;
  const std::optional<double> rate = parse_rate(text, value_bytes);
  if (!rate) throw cli::usage_error("--rate: \"" + text + "\" is not a rate, such as 2500, 10k or 5MB/s");
  if (*rate < least || *rate > most)
    throw cli::usage_error("--rate: " + range_complaint(text, least, most) + " records per second");
  return *rate;
}

}  // namespace kafka::bench
