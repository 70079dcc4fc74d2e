// SPDX-License-Identifier: Apache-2.0
// The request for a token from an OpenID provider or a metadata service, and the token in its response. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include <kafka/error.hpp>
#include <kafka/secret.hpp>

#include "base/url.hpp"
#include "net/http/http_answer.hpp"
#include "net/sasl/jwt_assertion.hpp"

namespace kafka::net {

/// How the client proves its identity to the token endpoint.
enum class oidc_method : std::uint8_t {
  client_secret,     ///< RFC 6749, 4.4
  client_assertion,  ///< the same grant, with an assertion in place of the secret: RFC 7523, 2.2
  jwt_bearer,        ///< RFC 7523, 2.1
  azure_imds,        ///< by running on a machine with a managed identity
};

/// The client, and the token endpoint that it asks.
struct oidc_client {
  http_url url = {};
  std::string client_id = {};
  secret client_secret = {};
  std::string scope = {};
  /// Whether id and secret are percent-encoded before they become the Authorization header.
  bool urlencode_header = false;
  oidc_method method = oidc_method::client_secret;
  assertion_settings assertion = {};

  [[nodiscard]] bool uses_assertion() const noexcept {
    return method == oidc_method::client_assertion || method == oidc_method::jwt_bearer;
  }
};

struct oidc_token {
  secret value = {};
  std::chrono::system_clock::time_point expires = {};
};

/// The complete request. It asks the provider to close the connection after the response.
[[nodiscard]] secret oidc_request(const oidc_client& who, const secret& assertion = {});

/// The same with its destination. A request to a metadata service bypasses proxies, which would get their own token.
[[nodiscard]] http_request oidc_http_request(const oidc_client& who, const secret& assertion);

/// What errors call the provider.
[[nodiscard]] std::string oidc_peer(const oidc_client& who);

/// Reads the token from the response. It expires when its own claim says so, as in Java's clients, or after the
/// response's `expires_in`. One that has expired by this machine's clock, which may be wrong, has no such time: it
/// serves one login, and the broker decides. Errors are final, except connection_lost, and connect_failed for a
/// provider that is busy or broken. Texts contain the provider's name and its own error message, never a body or
/// the `assertion` of the request.
[[nodiscard]] error read_oidc_token(const oidc_client& who, const http_answer& answer,
                                    std::chrono::system_clock::time_point now, oidc_token& out,
                                    const secret& assertion = {});

}  // namespace kafka::net
