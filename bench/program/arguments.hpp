// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <optional>

#include <CLI/CLI.hpp>

#include "cli/help_format.hpp"
#include "cli/system/console.hpp"
#include "cli/text/escapes.hpp"

namespace kafka::bench {

/// Parses the command line. If it returns an exit code, the benchmark must end with it: help or an error was printed.
inline std::optional<int> parse(CLI::App& app, int argc, char** argv) {
  app.allow_windows_style_options(false);
  app.formatter(std::make_shared<cli::help_format>());
  try {
    app.parse(argc, argv);
    return std::nullopt;
  } catch (const CLI::ParseError& stop) {
    if (stop.get_exit_code() == 0) return app.exit(stop);
    cli::write_message(app.get_name() + ": " + cli::visible(stop.what()) + " (see --help)\n");
    return 2;
  }
}

}  // namespace kafka::bench
