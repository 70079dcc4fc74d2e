// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <optional>

namespace kafka::cli {

/// How many seconds the user's time zone is east of UTC, at a Unix time between the years 1970 and 9999. Nothing if the
/// system cannot represent that time.
[[nodiscard]] std::optional<std::int64_t> utc_offset_at(std::int64_t seconds);

}  // namespace kafka::cli
