// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "cli/system/descriptors.hpp"

namespace kafka::cli {

/// A running program with pipes to its standard input and output. It shares standard error with this process, but does
/// not receive its Ctrl-C. SIGPIPE must be ignored. All functions throw std::system_error. Not thread-safe.
class child_program {
 public:
  enum class outcome {
    /// Bytes may have been written or read.
    progress,
    timed_out,
    stopped,
    /// The program has closed its output.
    closed,
  };

  /// Searches for the first word in PATH. No shell is involved. `name` is for errors.
  child_program(std::vector<std::string> words, const std::string& name);
  child_program(const child_program&) = delete;
  child_program& operator=(const child_program&) = delete;
  /// Closes the program's input, and kills the program if it does not exit within exit_timeout.
  ~child_program();

  /// Appends output to `received` without waiting. Returns false if the program has closed its output.
  bool read_available(std::string& received);
  /// Waits until the program takes input or has output, or `stop` (which may be null) is set. Removes what was written
  /// from `unsent`, and all of it if the program has closed its input.
  outcome transfer(std::string_view& unsent, std::string& received, std::chrono::milliseconds timeout,
                   const stop_event* stop);
  /// Closes the program's input and says how it ended, such as "exited with code 1". Returns nothing if it does not
  /// exit within exit_timeout.
  [[nodiscard]] std::optional<std::string> finish();

 private:
  static constexpr std::chrono::milliseconds exit_timeout{2000};

  struct state;
  std::unique_ptr<state> state_;
};

}  // namespace kafka::cli
