// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>

namespace kafka {

/// Parses a duration of the form `PnDTnHnMn.nS` (ISO 8601, as in java.time.Duration; a day has 24 hours). Returns
/// nothing for any other text, for a negative duration, and for one that does not fit. Fractions of a millisecond are
/// cut off.
[[nodiscard]] std::optional<std::chrono::milliseconds> parse_iso_duration(std::string_view text);

/// Formats a duration like java.time.Duration: in hours, minutes and seconds.
[[nodiscard]] std::string iso_duration_text(std::chrono::milliseconds duration);

}  // namespace kafka
