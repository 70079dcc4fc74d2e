// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <string>

#include "cli/schemas/cpp/definitions.hpp"

namespace kafka::cli {

/// What follows the `=` of a member with a default. Empty if the default is invalid or very large, or if no
/// initializer can say it.
[[nodiscard]] std::optional<std::string> cpp_default(const avro_type::field& field, const cpp_definition& owner,
                                                     const cpp_definitions& all);

}  // namespace kafka::cli
