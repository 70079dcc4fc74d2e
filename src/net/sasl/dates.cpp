// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/dates.hpp"

#include <algorithm>
#include <cstddef>

#include "base/syntax/iso_time.hpp"
#include "base/text.hpp"

namespace kafka::net {

namespace {

/// Parses a time such as `09:08:07` into the seconds since midnight.
std::optional<std::chrono::seconds> time_of_day(std::string_view text) noexcept {
  if (text.size() != 8 || text[2] != ':' || text[5] != ':') return std::nullopt;
  const auto hour = parse_integer<unsigned>(text.substr(0, 2));
  const auto minute = parse_integer<unsigned>(text.substr(3, 2));
  const auto second = parse_integer<unsigned>(text.substr(6, 2));
  if (!hour || !minute || !second || *hour > 23 || *minute > 59 || *second > 60) return std::nullopt;
  return std::chrono::hours(*hour) + std::chrono::minutes(*minute) + std::chrono::seconds(*second);
}

std::optional<std::chrono::sys_days> date(unsigned year, unsigned month, unsigned day) noexcept {
  const std::chrono::year_month_day out{std::chrono::year(static_cast<int>(year)), std::chrono::month(month),
                                        std::chrono::day(day)};
  // Accept only years that system_clock can represent on every platform.
  if (!out.ok() || year < 1970 || year > 2200) return std::nullopt;
  return std::chrono::sys_days(out);
}

}  // namespace

std::optional<std::chrono::sys_seconds> read_iso_time(std::string_view text) {
  constexpr std::size_t seconds_end = 19;
  constexpr timestamp_ms year_2201 = 7'289'654'400'000;
  const bool has_zone = text.find_first_of("Zz+-", seconds_end) != std::string_view::npos;
  const timestamp_ms time = parse_iso_time(text).value_or(-1);
  if (!has_zone || time < 0 || time >= year_2201) return std::nullopt;  // the same years as in date()
  return std::chrono::sys_seconds(std::chrono::seconds(time / 1000));
}

std::optional<std::chrono::sys_seconds> read_http_date(std::string_view text) {
  constexpr std::string_view separators = " ,-";
  constexpr std::string_view months = "JanFebMarAprMayJunJulAugSepOctNovDec";
  std::optional<unsigned> month;
  std::optional<unsigned> day;
  std::optional<unsigned> year;
  std::optional<std::chrono::seconds> time;
  // HTTP's three date formats differ in separators and order, but in all of them the day comes before the year.
  while (!text.empty()) {
    const std::size_t end = std::min(text.find_first_of(separators), text.size());
    const std::string_view word = text.substr(0, end);
    text.remove_prefix(std::min(end + 1, text.size()));
    const std::size_t name = word.size() == 3 ? months.find(word) : std::string_view::npos;
    if (name != std::string_view::npos && name % 3 == 0) {
      month = static_cast<unsigned>(name / 3 + 1);
    } else if (const auto value = parse_integer<unsigned>(word)) {
      (day ? year : day) = value;
    } else if (const auto found = time_of_day(word)) {
      time = found;
    }
  }
  if (!month || !day || !year || !time) return std::nullopt;
  if (*year < 100) *year += *year < 70 ? 2000U : 1900U;
  const auto midnight = date(*year, *month, *day);
  if (!midnight) return std::nullopt;
  return *midnight + *time;
}

std::string iso_time(std::chrono::sys_seconds time) {
  std::string out;
  append_iso_time(out, time.time_since_epoch().count() * 1000);
  return out.replace(out.find('.'), std::string::npos, "Z");
}

}  // namespace kafka::net
