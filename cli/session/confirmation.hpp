// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "cli/session/interrupts.hpp"

namespace kafka::cli {

/// Asks a question on standard error and reads the answer. Throws a usage_error: for any answer but yes, it says that
/// nothing was done; if there is no terminal to ask on, it names the `consequence` and the `remedy`.
void confirm(const std::string& question, const std::string& consequence, const interrupts& interrupted,
             const std::string& remedy = "pass --yes to confirm");

}  // namespace kafka::cli
