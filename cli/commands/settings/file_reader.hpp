// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "cli/commands/settings/resources.hpp"
#include "cli/session/interrupts.hpp"

namespace kafka::cli::settings {

/// Replaces each directory by the YAML files below it, in the order of their names. Throws usage_error.
[[nodiscard]] std::vector<std::string> expand_directories(const std::vector<std::string>& paths);

/// Reads Jikkou's topics, ACLs and quotas, and Strimzi's topics. The result refers to `files`. Prints the mistakes with
/// their lines, and then throws usage_error.
[[nodiscard]] resources read_files(const std::vector<std::string>& files, const interrupts& interrupted);

}  // namespace kafka::cli::settings
