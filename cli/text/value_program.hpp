// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "cli/system/child_program.hpp"

namespace kafka::cli {

/// A program of the user's that converts values. It runs for as long as this exists. For each value it reads a length
/// of four bytes, big-endian, and so many bytes from its standard input, and writes its answer to its standard output
/// in the same form. It gets the next value only after its answer, so that answers cannot be mixed up. No shell is
/// involved. Not thread-safe.
class value_program {
 public:
  /// `command` is as in program_words, and `option` is what it was given to, for messages. An answer may take
  /// `patience`. Waiting ends when `stop` (null: none) is set. SIGPIPE must be ignored. Throws usage_error, and
  /// std::system_error if the program cannot be started.
  value_program(const std::string& command, const std::string& option, std::chrono::milliseconds patience,
                const stop_event* stop);
  value_program(const value_program&) = delete;
  value_program& operator=(const value_program&) = delete;

  /// The answer to this value, valid until the next call; nothing once waiting was stopped. Throws std::runtime_error
  /// if the program ends, does not answer in time, or writes anything but one answer.
  [[nodiscard]] std::optional<std::string_view> answer_to(std::string_view value);

 private:
  /// Whether `read_` holds a whole answer. Throws if it begins with something else, or holds more.
  [[nodiscard]] bool has_answer() const;
  [[noreturn]] void fail(const std::string& what) const;

  const std::string name_;
  const std::chrono::milliseconds patience_;
  const stop_event* const stop_;
  child_program program_;
  std::string request_;
  std::string read_;
};

}  // namespace kafka::cli
