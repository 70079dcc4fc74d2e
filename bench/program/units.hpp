// SPDX-License-Identifier: Apache-2.0
// Numbers with units, on the command line and in results. The parsers return nothing for any other text, and for a
// negative or infinite number.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace kafka::bench {

/// `2500`, `0.5`, `50k`, `1.5M`, `1G`.
[[nodiscard]] std::optional<double> parse_count(std::string_view text);
/// `100`, `100B`, powers of 1000 (`1kB`, `1MB`, `1GB`, `1TB`) or of 1024 (`1KiB`, `1MiB`, `1GiB`, `1TiB`).
[[nodiscard]] std::optional<double> parse_bytes(std::string_view text);
/// `0.5` (seconds), `250us`, `2.5ms`, `90s`, `5m`, `1h30m`.
[[nodiscard]] std::optional<double> parse_seconds(std::string_view text);
/// Records per second, from a count (`50k`, `50k/s`), or from bytes (`100MB`, `1GiB/s`) with records of this size.
[[nodiscard]] std::optional<double> parse_rate(std::string_view text, std::uint64_t record_bytes);

/// `1,234,567`.
[[nodiscard]] std::string count_text(std::uint64_t count);
/// `0.25`, `12.5`, `1,234`: three significant digits, and all digits before the point.
[[nodiscard]] std::string number_text(double number);
/// `850 B`, `12.5 MB`, in powers of 1000.
[[nodiscard]] std::string bytes_text(double bytes);
/// `0.25 ms`, `12.5 ms`, `6.02 s`.
[[nodiscard]] std::string time_text(double seconds);

}  // namespace kafka::bench
