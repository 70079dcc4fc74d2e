// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include <kafka/language.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

enum class log_level : std::uint8_t { debug, info, warning, error };

/// `debug`, `info`, `warning`, `error`.
[[nodiscard]] std::string_view to_string(log_level level) noexcept;

/// Receives one line at a time, without a newline and never with a secret, on the IO thread or the one that polls. Must
/// not block or throw. Normal events have the level `info` or `debug`. A persistent failure is logged again at
/// increasing intervals. Without a handler, only errors are logged, by log_to_stderr.
using log_handler = std::function<void(log_level level, std::string_view line)>;

/// A ready-made handler for `config.log`. Writes each line to standard error, after the time (UTC) and the level.
/// Escapes control characters, so that names from outside cannot control a terminal. Thread-safe.
void log_to_stderr(log_level level, std::string_view line) noexcept;

}  // namespace kafka
KAFKA_END_EXPORTS
