// SPDX-License-Identifier: Apache-2.0
#include "cli/system/calendar.hpp"

#include <algorithm>
#include <ctime>
#include <utility>

namespace kafka::cli {

std::optional<std::int64_t> utc_offset_at(std::int64_t seconds) {
  std::tm parts{};
#ifdef _WIN32
  // The C runtime of Windows rejects times after the year 3000, and local times before 1970.
  constexpr std::int64_t day = 86'400;
  constexpr std::int64_t year_3000 = 32'503'680'000;
  const std::time_t nearest = std::clamp(seconds, 2 * day, year_3000);
  if (::localtime_s(&parts, &nearest) != 0) return std::nullopt;
  return ::_mkgmtime(&parts) - nearest;
#else
  const auto time = static_cast<std::time_t>(seconds);
  if (!std::in_range<std::time_t>(seconds) || ::localtime_r(&time, &parts) == nullptr) return std::nullopt;
  return parts.tm_gmtoff;
#endif
}

}  // namespace kafka::cli
