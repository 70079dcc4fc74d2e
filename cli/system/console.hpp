// SPDX-License-Identifier: Apache-2.0
// The start of the process, and its terminal.
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace kafka::cli {

/// Prepares the standard streams and returns the arguments after the program's name, on Windows as UTF-8. Call this
/// first in main.
[[nodiscard]] std::vector<std::string> start_process(int argc, char** argv);

/// Writes UTF-8 text to standard error in one piece.
void write_message(std::string_view text);

[[nodiscard]] bool is_terminal(int descriptor);
/// The width that the terminal reports, if it reports one.
[[nodiscard]] std::optional<std::size_t> terminal_columns(int descriptor);
/// Whether this is a terminal that understands escape sequences.
[[nodiscard]] bool is_capable_terminal(int descriptor);

/// Whether standard input is a terminal on which this process is a job of its own, and not the child of a program that
/// may read from it too. Always false on Windows, which has no jobs.
[[nodiscard]] bool has_own_terminal();
/// Makes a background job's read from the terminal fail instead of suspending the process.
void fail_background_reads();

/// Stops the terminal from showing what is typed.
class silent_terminal {
 public:
  silent_terminal();
  silent_terminal(const silent_terminal&) = delete;
  silent_terminal& operator=(const silent_terminal&) = delete;
  ~silent_terminal() {
    if (restore_) restore_();
  }

 private:
  std::function<void()> restore_;
};

}  // namespace kafka::cli
