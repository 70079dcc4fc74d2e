// SPDX-License-Identifier: Apache-2.0
// The client's side of the SASL mechanisms, whose messages travel in SaslAuthenticate requests. Does no I/O, and takes
// random values as arguments.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include <kafka/error.hpp>
#include <kafka/secret.hpp>
#include <kafka/security.hpp>

namespace kafka::net {

/// The key that SCRAM derives from a password. Deriving it takes milliseconds by design, so the key is kept for the
/// next login with the same salt. All connections of a client share one such object, and use it on the client's strand.
struct salted_password {
  std::string salt;
  std::int32_t iterations = 0;
  secret key;
};

/// The SASL mechanism and its credentials. OAUTHBEARER uses `token`; PLAIN and SCRAM use `username` and `password`.
struct credentials {
  std::string mechanism;
  std::string username = {};
  secret password = {};
  bearer_token token = {};
  /// The cache for the key that SCRAM derives from `password`. Must not be null if the mechanism is SCRAM.
  std::shared_ptr<salted_password> salted = {};
};

/// The client's side of one login.
class sasl_login {
 public:
  /// What to do after a response: send `next`, unless the login is done or has failed.
  struct step {
    secret next = {};
    bool is_done = false;
    /// Why the login has failed: authentication_failed, or connection_lost for a temporary Kerberos failure. The error
    /// does not name the broker.
    error failure = {};
  };

  virtual ~sasl_login() = default;
  /// The first message.
  [[nodiscard]] virtual secret start() = 0;
  /// Processes the bytes of a SaslAuthenticate response without an error code.
  [[nodiscard]] virtual step answered(std::string_view bytes) = 0;
  /// The cause to report when a response has an error code: mechanism, user, and the useful part of the response's
  /// error text.
  [[nodiscard]] virtual std::string explain(std::string_view text) const = 0;
};

/// Formats the cause of a failed login, such as "SCRAM-SHA-256 authentication as alice: WHY". The password and the
/// token are redacted from `why`.
[[nodiscard]] std::string login_cause(const credentials& who, std::string_view why);

/// Creates the sasl_login for PLAIN, SCRAM or OAUTHBEARER. Errors: invalid_config for GSSAPI, for an unknown mechanism,
/// or for credentials that cannot be sent (such as a NUL in a name); unsupported_feature with the name of the build
/// option. `nonce` must be printable ASCII without commas, and never repeat.
[[nodiscard]] error make_login(const credentials& who, std::string_view nonce, std::unique_ptr<sasl_login>& out);

/// Returns an error if the mechanism is unknown, or missing from this build. Two supported mechanisms are not passed to
/// make_login(): AWS_MSK_IAM uses OAUTHBEARER with a token from aws_login, and GSSAPI uses make_gssapi_login().
[[nodiscard]] error check_mechanism(std::string_view mechanism);

}  // namespace kafka::net
