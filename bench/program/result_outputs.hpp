// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <span>
#include <string>
#include <vector>

#include "bench/program/result/result.hpp"

namespace CLI {
class App;
}

namespace kafka::bench {

/// Where `run` and `report` write results.
struct result_outputs {
  std::string json_file = {};
  std::string html_file = {};
  bool prints_json = false;

  void add_options(CLI::App& app);
  /// Throws cli::usage_error, so that a long run does not end with a file that cannot be written, and no input is
  /// overwritten.
  void check(const std::vector<std::string>& inputs) const;
  /// Writes to each of them, also if another one fails, and then throws std::system_error.
  void write(std::span<const run_result> runs) const;
};

/// Writes to standard output. Throws std::system_error.
void print_text(const std::string& text);

}  // namespace kafka::bench
