// SPDX-License-Identifier: Apache-2.0
// The JWTs with which a client authenticates to an OpenID provider (RFC 7523).
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>

#include <kafka/error.hpp>
#include <kafka/secret.hpp>
#include <kafka/security.hpp>

#include "base/secret_text.hpp"

namespace kafka::net {

/// How to obtain or sign an assertion. The values come from the members of security_config that begin with
/// `assertion_`, which document them.
struct assertion_settings {
  /// A file with a signed assertion. If this is set, the other members are not used.
  std::string file = {};
  std::string key_location = {};
  secret key_pem = {};
  secret key_password = {};
  assertion_algorithm algorithm = assertion_algorithm::rs256;
  std::string template_file = {};
  std::string issuer = {};
  std::string subject = {};
  std::string audience = {};
  std::chrono::seconds lifetime = {};
  std::chrono::seconds backdate = {};
  bool includes_id = false;
};

/// Random bits for the `jti` claim.
using assertion_id = std::array<std::uint64_t, 2>;

/// Appends the part of an assertion that is signed: header and claims, encoded and joined by a dot. The settings take
/// precedence over `template_json`. Pure. The error is invalid_config and says what is wrong with the template.
[[nodiscard]] error append_assertion_content(secret_text& out, const assertion_settings& settings,
                                             std::string_view template_json, std::chrono::system_clock::time_point now,
                                             const assertion_id& id);

/// Reads the assertion from its file, or reads key and template and signs a new one. Errors name the property and the
/// file. They are those of read_token_file, invalid_config for key and template, or unsupported_feature.
[[nodiscard]] error make_assertion(const assertion_settings& settings, std::chrono::system_clock::time_point now,
                                   const assertion_id& id, secret& out);

/// Reads the private key and signs `content` as RFC 7518 prescribes. Without OpenSSL: unsupported_feature.
[[nodiscard]] error sign_assertion(const assertion_settings& settings, std::string_view content, std::string& out);

}  // namespace kafka::net
