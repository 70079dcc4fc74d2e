// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "random/frame/program.hpp"
#include "random/world/process.hpp"

namespace kafka::test {

using words = std::vector<std::string>;

/// A command of kafka-cli that runs in virtual time, as if it had a process of its own.
class cli_process : public world::process {
 public:
  static constexpr int killed = 137;

  /// The result is never destroyed.
  static cli_process& start(words arguments);

  /// Ends it at once, unless it has ended.
  void end(int code = killed);
  /// Sends SIGINT.
  void interrupt();
  /// Reports a process that runs for longer than `limit`, and kills it.
  int wait(millis limit = 3min);
  /// Takes what it writes to standard error.
  void write_error(std::string_view text);

  [[nodiscard]] bool is_running() const { return !exit_code; }
  [[nodiscard]] bool has(std::string_view option) const;
  [[nodiscard]] bool said(std::string_view phrase) const { return errors_.find(phrase) != std::string::npos; }
  /// Whether one warning has both phrases.
  [[nodiscard]] bool warned(std::string_view subject, std::string_view cause) const;
  [[nodiscard]] const std::string& errors() const { return errors_; }

  std::string name;
  std::optional<int> exit_code;
  /// What the command threw.
  std::string failure;
  /// Its standard output, once it has returned.
  std::string printed;
  millis began = now();
  millis ended = never;

 private:
  [[nodiscard]] int run();

  words arguments_;
  std::string errors_;
};

}  // namespace kafka::test
