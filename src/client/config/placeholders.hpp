// SPDX-License-Identifier: Apache-2.0
// Resolves `${NAME:default}` in the values of Spring Boot and Quarkus properties files.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>

namespace kafka::client {

/// The values of a file's properties by name, without those of inactive profiles.
using application_values = std::map<std::string, std::string, std::less<>>;

/// Replaces each `${NAME}` and `${NAME:default}` by the environment variable NAME, by the property NAME of the file, or
/// by the default, in this order. A default may contain references, too. A reference to an environment variable or to
/// an unknown name is only rewritten to `${env:NAME}`: load_properties resolves that form later, and keeps the value
/// out of error messages. References that already have that form are not changed.
[[nodiscard]] std::string replace_placeholders(std::string_view value, const application_values& properties);

}  // namespace kafka::client
