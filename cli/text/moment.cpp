// SPDX-License-Identifier: Apache-2.0
#include "cli/text/moment.hpp"

#include <charconv>
#include <limits>
#include <span>

#include "base/syntax/iso_time.hpp"
#include "cli/text/usage_error.hpp"

namespace kafka::cli {
namespace {

using std::chrono::milliseconds;

struct unit {
  std::string_view name;
  milliseconds length;
};

constexpr milliseconds day = std::chrono::hours(24);
/// If one name begins with another, the longer one comes first.
constexpr unit plain_units[] = {
    {"ms", milliseconds(1)},
    {"w", 7 * day},
    {"d", day},
    {"h", std::chrono::hours(1)},
    {"m", std::chrono::minutes(1)},
    {"s", std::chrono::seconds(1)},
};
constexpr unit date_units[] = {{"W", 7 * day}, {"D", day}};
constexpr unit clock_units[] = {
    {"H", std::chrono::hours(1)}, {"M", std::chrono::minutes(1)}, {"S", std::chrono::seconds(1)}};

/// Longer than any useful duration, and still without overflow in sums.
constexpr std::int64_t days_max = 1'000'000;

/// Takes numbers with units off the text and adds them up, until `stop` or the end. Returns false for any other text.
bool take_units(std::string_view& text, std::span<const unit> units, char stop, milliseconds& sum) {
  while (!text.empty() && text.front() != stop) {
    std::int64_t count = 0;
    if (text.front() < '0' || text.front() > '9') return false;
    const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), count);
    if (failure != std::errc{}) return false;
    text.remove_prefix(static_cast<std::size_t>(end - text.data()));
    bool found = false;
    for (const unit& each : units) {
      if (!text.starts_with(each.name)) continue;
      if (count > days_max * day / each.length) return false;
      sum += count * each.length;
      text.remove_prefix(each.name.size());
      found = true;
      break;
    }
    if (!found) return false;
  }
  return true;
}

constexpr std::string_view digits = "0123456789";
/// The last millisecond of the year 9999.
constexpr timestamp_ms latest = 253'402'300'799'999;

/// Turns 20261217 into `2026-12-17` and 202612170815 into `2026-12-17T08:15`, also with seconds. Empty for other
/// numbers.
std::string spelt_out(std::string_view number) {
  if (number.size() != 8 && number.size() != 12 && number.size() != 14) return {};
  if (!number.starts_with("19") && !number.starts_with("20")) return {};
  std::string text(number.substr(0, 4));
  constexpr std::string_view signs = "--T::";
  for (std::size_t at = 4; at < number.size(); at += 2) {
    text += signs[at / 2 - 2];
    text += number.substr(at, 2);
  }
  return parse_iso_time(text) ? text : std::string();
}

std::optional<timestamp_ms> parse_number(std::string_view text) {
  timestamp_ms number = 0;
  const auto [end, failure] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (failure != std::errc{} || number > latest || !spelt_out(text).empty()) return std::nullopt;
  return text.size() == 9 || text.size() == 10 ? number * 1000 : number;
}

}  // namespace

std::optional<milliseconds> parse_duration(std::string_view text) {
  milliseconds sum{0};
  if (!text.starts_with('P')) {
    if (text.empty() || !take_units(text, plain_units, '\0', sum)) return std::nullopt;
    return sum;
  }
  text.remove_prefix(1);
  if (text.empty() || !take_units(text, date_units, 'T', sum)) return std::nullopt;
  if (text.empty()) return sum;
  text.remove_prefix(1);
  if (text.empty() || !take_units(text, clock_units, '\0', sum)) return std::nullopt;
  return sum;
}

std::optional<timestamp_ms> parse_moment(std::string_view text, timestamp_ms now) {
  if (text.starts_with('-')) {
    const auto ago = parse_duration(text.substr(1));
    if (!ago) return std::nullopt;
    return std::max<timestamp_ms>(0, now - ago->count());
  }
  if (!text.empty() && text.find_first_not_of(digits) == std::string_view::npos) return parse_number(text);
  if (const auto of_today = parse_clock_time(text, now)) return of_today;
  const auto parsed = parse_iso_time(text);
  return parsed && *parsed >= 0 ? parsed : std::nullopt;
}

std::string hint_for_moment(std::string_view text) {
  for (std::size_t begin = 0; (begin = text.find_first_of(digits, begin)) != std::string_view::npos;) {
    const std::size_t end = std::min(text.find_first_not_of(digits, begin), text.size());
    const std::string date = spelt_out(text.substr(begin, end - begin));
    if (!date.empty()) return "; for a date, write " + date;
    begin = end;
  }
  return {};
}

timestamp_ms wall_clock_now() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<milliseconds>(now).count();
}

timestamp_ms moment_of(const char* option, std::string_view text) {
  if (text.starts_with('@')) text.remove_prefix(1);
  if (const auto moment = parse_moment(text, wall_clock_now())) return *moment;
  throw usage_error(std::string(option) + ": \"" + std::string(text) + "\" is not a valid time; expected " +
                    moment_forms + ", or -48h" + hint_for_moment(text));
}

}  // namespace kafka::cli
