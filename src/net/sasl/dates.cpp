// SPDX-License-Identifier: Apache-2.0
#include "net/sasl/dates.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <cstddef>
#include <cstdio>
#include <system_error>

namespace kafka::net {

namespace {

/// All of `text` as a number of digits; nothing if it is anything else.
std::optional<unsigned> number(std::string_view text) noexcept {
  unsigned out = 0;
  const auto [stop, problem] = std::from_chars(text.data(), text.data() + text.size(), out);
  if (problem != std::errc() || stop != text.data() + text.size()) return std::nullopt;
  return out;
}

/// Parses a time such as `09:08:07` into the seconds since midnight.
std::optional<std::chrono::seconds> time_of_day(std::string_view text) noexcept {
  if (text.size() != 8 || text[2] != ':' || text[5] != ':') return std::nullopt;
  const auto hour = number(text.substr(0, 2));
  const auto minute = number(text.substr(3, 2));
  const auto second = number(text.substr(6, 2));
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

/// Parses `Z`, `+01:00` or `+0100`, and returns how far the local time is ahead of UTC.
std::optional<std::chrono::seconds> offset(std::string_view text) noexcept {
  if (text == "Z" || text == "z") return std::chrono::seconds(0);
  if (text.size() < 5 || (text[0] != '+' && text[0] != '-')) return std::nullopt;
  const auto hours = number(text.substr(1, 2));
  const auto minutes = number(text.substr(text[3] == ':' ? 4 : 3));
  if (!hours || !minutes || *hours > 14 || *minutes > 59) return std::nullopt;
  const std::chrono::seconds out = std::chrono::hours(*hours) + std::chrono::minutes(*minutes);
  return text[0] == '-' ? -out : out;
}

}  // namespace

std::optional<std::chrono::sys_seconds> read_iso_time(std::string_view text) {
  if (text.size() < 20 || text[4] != '-' || text[7] != '-' || (text[10] != 'T' && text[10] != ' ')) return std::nullopt;
  const auto year = number(text.substr(0, 4));
  const auto month = number(text.substr(5, 2));
  const auto day = number(text.substr(8, 2));
  const auto time = time_of_day(text.substr(11, 8));
  std::string_view zone = text.substr(19);
  if (zone.starts_with('.')) zone.remove_prefix(std::min(zone.find_first_not_of("0123456789", 1), zone.size()));
  const auto ahead = offset(zone);
  if (!year || !month || !day || !time || !ahead) return std::nullopt;
  const auto midnight = date(*year, *month, *day);
  if (!midnight) return std::nullopt;
  return *midnight + *time - *ahead;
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
    } else if (const auto value = number(word)) {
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
  const auto midnight = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day date(midnight);
  const std::chrono::hh_mm_ss clock(time - midnight);
  std::array<char, 64> text{};
  std::snprintf(text.data(), text.size(), "%04d-%02u-%02uT%02d:%02d:%02dZ", static_cast<int>(date.year()),
                static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()),
                static_cast<int>(clock.hours().count()), static_cast<int>(clock.minutes().count()),
                static_cast<int>(clock.seconds().count()));
  return text.data();
}

}  // namespace kafka::net
