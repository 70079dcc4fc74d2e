// SPDX-License-Identifier: Apache-2.0
// OAUTHBEARER (RFC 7628): a token, and extensions (names with values) that some services require.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string_view>

#include <kafka/error.hpp>

#include "net/sasl/sasl.hpp"

namespace kafka::net {

/// Whether a token or an extension can be sent. If not, the error is invalid_config with the reason, which contains
/// neither the token nor the extension's value.
[[nodiscard]] error check_token(std::string_view token);
[[nodiscard]] error check_extension(std::string_view name, std::string_view value);

/// Returns the expiry time from the token's `exp` claim, or nullopt if the token is not a JWT or has no such claim.
[[nodiscard]] std::optional<std::chrono::sys_seconds> expiry_of(std::string_view token);

[[nodiscard]] error make_oauthbearer_login(const credentials& who, std::unique_ptr<sasl_login>& out);

}  // namespace kafka::net
