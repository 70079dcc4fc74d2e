// SPDX-License-Identifier: Apache-2.0
// Signature Version 4 of Amazon Web Services, for requests whose URL carries the signature. Pure. Only in builds with
// OpenSSL.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <string_view>

#include <kafka/secret.hpp>
#include <kafka/security.hpp>

namespace kafka::net {

/// The access keys of a user or, with a session token, of a role.
struct aws_keys {
  std::string id = {};
  secret key = {};
  secret session_token = {};
  /// When the keys expire.
  std::chrono::system_clock::time_point expires = std::chrono::system_clock::time_point::max();
};

/// A GET request for the path "/".
struct aws_request {
  std::string host;
  std::string service;
  std::string region;
  std::map<std::string, std::string> parameters;
};

/// Returns the query string of a URL: the parameters, percent-encoded and sorted by name.
[[nodiscard]] secret aws_query(const std::map<std::string, secret>& parameters);

/// Returns the query string for `request`, including its signature. The signature expires `valid` after `now`.
[[nodiscard]] secret signed_aws_query(const aws_request& request, const aws_keys& keys,
                                      std::chrono::system_clock::time_point now, std::chrono::seconds valid);

/// Creates the OAUTHBEARER token for Amazon MSK: the base64url encoding of a signed request's URL. The client does not
/// send that request; the brokers verify it. The keys must not have expired.
[[nodiscard]] bearer_token make_msk_token(std::string_view region, const aws_keys& keys,
                                          std::chrono::system_clock::time_point now);

}  // namespace kafka::net
