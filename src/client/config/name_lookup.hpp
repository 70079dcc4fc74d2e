// SPDX-License-Identifier: Apache-2.0
// Finds the property that a name refers to, whichever naming style (dots, dashes, camel case, upper case) a file uses.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace kafka::client {

/// The property keys of `Config`, including those of its nested connection and security settings.
template <class Config>
[[nodiscard]] std::vector<std::string_view> config_keys();

/// The property keys of all kinds of clients. The list may contain duplicates.
[[nodiscard]] std::vector<std::string_view> all_config_keys();

/// The name of which `unknown` is probably a misspelling, or an empty string. The candidates are `keys`, their aliases,
/// and memberless_properties().
[[nodiscard]] std::string_view nearest_name(std::string_view unknown, const std::vector<std::string_view>& keys);

/// The letters and digits of a name, in lower case. All naming styles of a name give the same result.
[[nodiscard]] std::string letters_of(std::string_view name);

/// The name as clients and other software know it: `security.protocol` for `security-protocol`, `securityProtocol` and
/// `SECURITY_PROTOCOL`. Returns an empty string for an unknown name.
[[nodiscard]] std::string known_name(std::string_view written);

}  // namespace kafka::client
