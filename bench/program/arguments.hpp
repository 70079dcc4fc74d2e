// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>

#include <CLI/CLI.hpp>

namespace kafka::bench {

/// Parses the command line. If it returns an exit code, the benchmark must end with it: help or an error was printed.
inline std::optional<int> parse(CLI::App& app, int argc, char** argv) {
  app.allow_windows_style_options(false);
  try {
    app.parse(argc, argv);
    return std::nullopt;
  } catch (const CLI::ParseError& stop) {
    return app.exit(stop) == 0 ? 0 : 2;
  }
}

}  // namespace kafka::bench
