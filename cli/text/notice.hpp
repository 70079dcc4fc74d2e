// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <string_view>

namespace kafka::cli {

/// Prints a line about the work to standard error, unless --quiet was given. Control characters are escaped. Errors,
/// and what says that a result is incomplete, do not go through here.
void notice(std::string_view line);
/// Like notice, but also with --quiet: for a result that may be wrong or harmful.
void print_warning(std::string_view line);

/// Like notice, but also with --quiet: for a result that is incomplete or may do harm.
void print_warning(std::string_view command, std::string_view line);

/// Ends notices and progress for the whole process. Call it before the command runs.
void silence_notices() noexcept;
[[nodiscard]] bool notices_are_silent() noexcept;

/// Whether the cursor stands behind a line of progress. The next notice replaces that line.
[[nodiscard]] std::atomic<bool>& progress_is_shown() noexcept;
/// Removes that line, if there is one, so that something else can be written in its place.
void erase_progress();

}  // namespace kafka::cli
