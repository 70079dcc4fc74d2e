// SPDX-License-Identifier: Apache-2.0
// The request for a token from an OpenID provider or a metadata service, and the token in its response. Pure.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

#include <kafka/error.hpp>
#include <kafka/secret.hpp>

#include "base/syntax/url.hpp"
#include "net/http/http_answer.hpp"
#include "net/sasl/jwt_assertion.hpp"

namespace kafka::net {

/// How the client proves its identity to the token endpoint.
enum class oidc_method : std::uint8_t {
  client_secret,     ///< the client credentials grant with a secret: RFC 6749, 4.4
  client_assertion,  ///< the same grant, with an assertion in place of the secret: RFC 7523, 2.2
  jwt_bearer,        ///< the grant whose only credential is an assertion: RFC 7523, 2.1
  azure_imds,        ///< by running on an Azure machine with a managed identity
};

/// The client's OAuth credentials, and the token endpoint from which it requests tokens.
struct oidc_client {
  http_url url = {};
  std::string client_id = {};
  secret client_secret = {};
  std::string scope = {};
  /// Whether id and secret are percent-encoded before they become the Authorization header. Otherwise a request with
  /// the secret takes the scope to be encoded already.
  bool urlencode_header = false;
  oidc_method method = oidc_method::client_secret;
  assertion_settings assertion = {};
  std::string audience = {};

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

/// The request of oidc_request(), together with its destination. A request to a metadata service bypasses proxies,
/// because through a proxy it would reach the metadata service of the proxy's machine.
[[nodiscard]] http_request oidc_http_request(const oidc_client& who, const secret& assertion);

/// The name of the provider in error messages.
[[nodiscard]] std::string oidc_peer(const oidc_client& who);

/// Reads the token from the response. The expiry time comes from the token's `exp` claim, as in Java's clients, or else
/// from the response's `expires_in`. If `exp` has passed by this machine's clock, which may be wrong, the token gets no
/// expiry time: it is used for one login, and the broker decides. Errors are not retriable, except connection_lost, and
/// connect_failed for a provider that is busy or broken. Error messages contain the provider's name and its own
/// explanation, but never the whole body or the `assertion` of the request.
[[nodiscard]] error read_oidc_token(const oidc_client& who, const http_answer& answer,
                                    std::chrono::system_clock::time_point now, oidc_token& out,
                                    const secret& assertion = {});

}  // namespace kafka::net
