// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>
#include <vector>

#include "cli/commands/settings/resources.hpp"
#include "cli/session/interrupts.hpp"

namespace kafka::cli::settings {

/// Reads Jikkou's topics, ACLs and quotas, and Strimzi's topics. The result refers to `files`. Prints the mistakes with
/// their lines, and then throws usage_error.
[[nodiscard]] resources read_files(const std::vector<std::string>& files, const interrupts& interrupted);

}  // namespace kafka::cli::settings
