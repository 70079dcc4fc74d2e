// SPDX-License-Identifier: Apache-2.0
// Each function adds one resource of a file to `to`, or throws usage_error with the line.
#pragma once

#include <cstdint>

#include "cli/commands/settings/resources.hpp"
#include "cli/commands/settings/yaml_field.hpp"

namespace kafka::cli::settings {

enum class dialect : std::uint8_t { jikkou, strimzi };

void read_topic(const yaml_field& resource, dialect format, resources& to);
/// Several resources may name the same principal, which then has the ACLs of all.
void read_principal(const yaml_field& resource, resources& to);
void read_quota(const yaml_field& resource, resources& to);

}  // namespace kafka::cli::settings
