// SPDX-License-Identifier: Apache-2.0
// Options whose values may have a unit. Pass the result to CLI::Option::transform. The limits are in the option's own
// unit, which is also that of a number without one.
#pragma once

#include <cstddef>
#include <string>

#include <CLI/CLI.hpp>

namespace kafka::bench {

/// `2500`, `10k`.
[[nodiscard]] CLI::Validator as_count(double least, double most = 4e18);
/// `100`, `1KiB`.
[[nodiscard]] CLI::Validator as_bytes(double least, double most = 0x1p30);
/// `0.5`, `500ms`, `2m`.
[[nodiscard]] CLI::Validator as_seconds(double least, double most = 1e6);
/// `0.5`, `2s`.
[[nodiscard]] CLI::Validator as_milliseconds(double least, double most);
/// The same without fractions.
[[nodiscard]] CLI::Validator as_whole_milliseconds(double least, double most);
/// `250`, `1ms`.
[[nodiscard]] CLI::Validator as_microseconds(double least, double most);

/// The records per second of --rate: `10k`, or `5MB/s` with values of this size. Throws cli::usage_error.
[[nodiscard]] double rate_option(const std::string& text, std::size_t value_bytes, double least);

}  // namespace kafka::bench
