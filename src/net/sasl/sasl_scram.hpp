// SPDX-License-Identifier: Apache-2.0
// SCRAM-SHA-256 and SCRAM-SHA-512 (RFC 5802, RFC 7677): both sides prove that they know the password without sending
// it.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>

#include <kafka/error.hpp>

#include "net/sasl/sasl.hpp"

namespace kafka::net {

/// Whether this build supports SCRAM. If not, the error is unsupported_feature with the name of the build option.
[[nodiscard]] error check_scram();
/// Computes the salted password (RFC 5802), from which brokers derive the credentials that they store. `salt` consists
/// of random bytes. Takes milliseconds by design.
[[nodiscard]] error salt_password(std::string_view mechanism, const secret& password, std::string_view salt,
                                  std::int32_t iterations, secret& out);
[[nodiscard]] error make_scram_login(const credentials& who, std::string_view nonce, std::unique_ptr<sasl_login>& out);

}  // namespace kafka::net
