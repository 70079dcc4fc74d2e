// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <string>

#include "cli/commands/settings/resources.hpp"

namespace kafka::cli::settings {

/// Jikkou's YAML, with a document for each topic, principal and quota. Warns about everything that it leaves out.
[[nodiscard]] std::string to_yaml(const resources& all);

}  // namespace kafka::cli::settings
