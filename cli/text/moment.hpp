// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

#include <kafka/types.hpp>

namespace kafka::cli {

/// Parses a duration that is not negative: ISO 8601 as in Kafka's tools (`P1DT12H`, `PT30M`), or numbers with units
/// from weeks to milliseconds (`2d`, `1h30m`, `90s`, `250ms`). Returns nothing for any other text.
[[nodiscard]] std::optional<std::chrono::milliseconds> parse_duration(std::string_view text);

/// Parses a point in time:
/// - ISO 8601 (see parse_iso_time), or `08:15`, a time of today (see parse_clock_time);
/// - a number since 1970: seconds if it has 9 or 10 digits (`date +%s`), else milliseconds. Refuses a number that looks
///   like a date (20261217), and one after the year 9999, such as microseconds;
/// - `-48h`, that long before `now`.
[[nodiscard]] std::optional<timestamp_ms> parse_moment(std::string_view text, timestamp_ms now);

/// The forms that parse_moment accepts, for messages.
inline constexpr const char* moment_forms =
    "2026-11-24T08:15:00Z, 08:15 (today, UTC), a Unix timestamp in seconds or milliseconds";
/// If the text contains a date such as 20261217, returns `; write 2026-12-17`, else nothing.
[[nodiscard]] std::string hint_for_moment(std::string_view text);

/// Parses the time that was given to an option, with or without a leading `@`. Throws usage_error.
[[nodiscard]] timestamp_ms moment_of(const char* option, std::string_view text);

/// The current wall-clock time.
[[nodiscard]] timestamp_ms wall_clock_now();

}  // namespace kafka::cli
