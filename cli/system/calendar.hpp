// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <ctime>
#include <optional>

namespace kafka::cli {

struct calendar_time {
  std::tm parts{};
  /// Seconds east of UTC.
  long utc_offset = 0;
};

/// Splits a Unix time between the years 1970 and 9999. Returns nothing if the system cannot represent it.
[[nodiscard]] std::optional<calendar_time> utc_calendar_time(std::int64_t seconds);
/// The same in the user's time zone.
[[nodiscard]] std::optional<calendar_time> local_calendar_time(std::int64_t seconds);

}  // namespace kafka::cli
