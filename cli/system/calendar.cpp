// SPDX-License-Identifier: Apache-2.0
#include "cli/system/calendar.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

namespace kafka::cli {

#ifdef _WIN32

// The C runtime of Windows rejects times after the year 3000, and local times before 1970.

std::optional<calendar_time> utc_calendar_time(std::int64_t seconds) {
  const std::chrono::sys_seconds time{std::chrono::seconds(seconds)};
  const auto day = std::chrono::floor<std::chrono::days>(time);
  const std::chrono::year_month_day date(day);
  const std::chrono::hh_mm_ss<std::chrono::seconds> clock(time - day);
  calendar_time out;
  out.parts.tm_year = static_cast<int>(date.year()) - 1900;
  out.parts.tm_mon = static_cast<int>(static_cast<unsigned>(date.month())) - 1;
  out.parts.tm_mday = static_cast<int>(static_cast<unsigned>(date.day()));
  out.parts.tm_hour = static_cast<int>(clock.hours().count());
  out.parts.tm_min = static_cast<int>(clock.minutes().count());
  out.parts.tm_sec = static_cast<int>(clock.seconds().count());
  return out;
}

std::optional<calendar_time> local_calendar_time(std::int64_t seconds) {
  constexpr std::int64_t day = 86'400;
  constexpr std::int64_t year_3000 = 32'503'680'000;
  const std::time_t nearest = std::clamp(seconds, 2 * day, year_3000);
  std::tm parts{};
  if (::localtime_s(&parts, &nearest) != 0) return std::nullopt;
  const auto offset = static_cast<long>(::_mkgmtime(&parts) - nearest);
  return calendar_time{utc_calendar_time(seconds + offset)->parts, offset};
}

#else

std::optional<calendar_time> utc_calendar_time(std::int64_t seconds) {
  const auto time = static_cast<std::time_t>(seconds);
  calendar_time out;
  if (!std::in_range<std::time_t>(seconds) || ::gmtime_r(&time, &out.parts) == nullptr) return std::nullopt;
  return out;
}

std::optional<calendar_time> local_calendar_time(std::int64_t seconds) {
  const auto time = static_cast<std::time_t>(seconds);
  calendar_time out;
  if (!std::in_range<std::time_t>(seconds) || ::localtime_r(&time, &out.parts) == nullptr) return std::nullopt;
  out.utc_offset = out.parts.tm_gmtoff;
  return out;
}

#endif

}  // namespace kafka::cli
