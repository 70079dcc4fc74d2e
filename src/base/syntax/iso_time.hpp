// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <charconv>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include <kafka/types.hpp>

namespace kafka {

namespace iso_8601 {

/// Takes pieces off a text from the left.
class scanner {
 public:
  explicit scanner(std::string_view text) : rest_(text) {}

  [[nodiscard]] bool at_end() const { return rest_.empty(); }

  bool take(char expected) {
    if (!rest_.starts_with(expected)) return false;
    rest_.remove_prefix(1);
    return true;
  }

  /// Exactly `digits` digits that make a number in [0, max].
  bool take_number(std::size_t digits, int max, int& out) {
    if (rest_.size() < digits || rest_.substr(0, digits).find_first_not_of("0123456789") != std::string_view::npos)
      return false;
    std::from_chars(rest_.data(), rest_.data() + digits, out);
    rest_.remove_prefix(digits);
    return out <= max;
  }

  /// Takes one or more digits after the decimal separator, as milliseconds. Finer digits are cut off.
  bool take_fraction(int& milliseconds) {
    int scale = 100;
    const std::string_view before = rest_;
    for (; !rest_.empty() && rest_.front() >= '0' && rest_.front() <= '9'; rest_.remove_prefix(1)) {
      milliseconds += (rest_.front() - '0') * scale;
      scale /= 10;
    }
    return rest_.size() < before.size();
  }

 private:
  std::string_view rest_;
};

inline bool take_clock(scanner& in, std::chrono::milliseconds& clock) {
  int hours = 0, minutes = 0, seconds = 0, milliseconds = 0;
  if (!in.take_number(2, 23, hours) || !in.take(':') || !in.take_number(2, 59, minutes)) return false;
  if (in.take(':')) {
    if (!in.take_number(2, 59, seconds)) return false;
    if ((in.take('.') || in.take(',')) && !in.take_fraction(milliseconds)) return false;
  }
  clock = std::chrono::hours(hours) + std::chrono::minutes(minutes) + std::chrono::seconds(seconds) +
          std::chrono::milliseconds(milliseconds);
  return true;
}

inline bool take_zone(scanner& in, std::chrono::milliseconds& east) {
  if (in.at_end() || in.take('Z') || in.take('z')) return true;
  const bool plus = in.take('+');
  int hours = 0, minutes = 0;
  if ((!plus && !in.take('-')) || !in.take_number(2, 18, hours)) return false;
  if ((in.take(':') || !in.at_end()) && !in.take_number(2, 59, minutes)) return false;
  east = (plus ? 1 : -1) * (std::chrono::hours(hours) + std::chrono::minutes(minutes));
  return true;
}

}  // namespace iso_8601

/// Parses common forms of ISO 8601: `2026-11-24`, `2026-11-24T08:15`, `...T08:15:30`, `...30.123`, a space instead of
/// the T, and a zone (`Z`, `+02:00`, `-0530`). Without a zone the time is UTC, so that a script means the same
/// everywhere.
[[nodiscard]] inline std::optional<timestamp_ms> parse_iso_time(std::string_view text) {
  iso_8601::scanner in(text);
  int year = 0, month = 0, day = 0;
  if (!in.take_number(4, 9999, year) || !in.take('-') || !in.take_number(2, 12, month) || !in.take('-') ||
      !in.take_number(2, 31, day)) {
    return std::nullopt;
  }
  const std::chrono::year_month_day date(std::chrono::year(year), std::chrono::month(static_cast<unsigned>(month)),
                                         std::chrono::day(static_cast<unsigned>(day)));
  std::chrono::milliseconds clock{0};
  std::chrono::milliseconds east{0};
  if (!date.ok()) return std::nullopt;
  if (in.take('T') || in.take('t') || in.take(' ')) {
    if (!take_clock(in, clock) || !take_zone(in, east)) return std::nullopt;
  }
  if (!in.at_end()) return std::nullopt;
  const std::chrono::sys_time<std::chrono::milliseconds> time = std::chrono::sys_days(date) + clock - east;
  return time.time_since_epoch().count();
}

/// Parses a time of today: `08:15`, `08:15:30+02:00`. Without a zone it is UTC. `now` determines the date, in the same
/// zone.
[[nodiscard]] inline std::optional<timestamp_ms> parse_clock_time(std::string_view text, timestamp_ms now) {
  iso_8601::scanner in(text);
  std::chrono::milliseconds clock{0};
  std::chrono::milliseconds east{0};
  if (!take_clock(in, clock) || !take_zone(in, east) || !in.at_end()) return std::nullopt;
  const auto today = std::chrono::floor<std::chrono::days>(std::chrono::milliseconds(now) + east);
  return (today + clock - east).count();
}

/// Formats a time of the years 0 to 9999, without a zone: `2026-11-24T08:15:30.123`.
inline void append_iso_time(std::string& out, timestamp_ms time) {
  const std::chrono::milliseconds since_1970(time);
  const auto day = std::chrono::floor<std::chrono::days>(since_1970);
  const std::chrono::year_month_day date{std::chrono::sys_days(day)};
  const auto clock = static_cast<unsigned>((since_1970 - day).count());
  const auto append = [&out](unsigned number, unsigned divisor, char after) {
    for (; divisor > 0; divisor /= 10) out += static_cast<char>('0' + number / divisor % 10);
    if (after != 0) out += after;
  };
  append(static_cast<unsigned>(static_cast<int>(date.year())), 1000, '-');
  append(static_cast<unsigned>(date.month()), 10, '-');
  append(static_cast<unsigned>(date.day()), 10, 'T');
  append(clock / 3'600'000, 10, ':');
  append(clock / 60'000 % 60, 10, ':');
  append(clock / 1000 % 60, 10, '.');
  append(clock % 1000, 100, 0);
}

}  // namespace kafka
