// SPDX-License-Identifier: Apache-2.0
// Parses and formats the timestamps in the responses of servers that issue tokens and keys. Pure.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

namespace kafka::net {

/// Parses a time such as `2026-12-22T09:08:07Z`. Also accepts fractions of a second, and an offset such as +01:00 in
/// place of Z. Returns nullopt if the text cannot be parsed.
[[nodiscard]] std::optional<std::chrono::sys_seconds> read_iso_time(std::string_view text);

/// Parses a date in any of HTTP's three formats, such as `Tue, 22 Dec 2026 09:08:07 GMT`. Unknown words are ignored.
/// Returns nullopt unless the text has a valid day, month, year and time.
[[nodiscard]] std::optional<std::chrono::sys_seconds> read_http_date(std::string_view text);

/// Formats a time in UTC, such as `2026-12-22T09:08:07Z`.
[[nodiscard]] std::string iso_time(std::chrono::sys_seconds time);

}  // namespace kafka::net
