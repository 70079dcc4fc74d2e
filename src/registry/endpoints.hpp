// SPDX-License-Identifier: Apache-2.0
// Where a configuration's requests go, and how they authenticate. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "client/config/login_settings.hpp"
#include "net/http/http_answer.hpp"
#include "registry/rest.hpp"

namespace kafka::registry {

struct endpoint {
  /// Its target has no slash at the end.
  http_url url = {};
  /// `schema registry URL`, without credentials.
  std::string name = {};
  /// The value of the Authorization header; empty if there is none, or if tokens are requested.
  secret authorization = {};
};

struct endpoints {
  std::vector<endpoint> all = {};
  /// More HTTP headers, each with its line end.
  std::string headers = {};
  /// With config::oauth, this has an endpoint or a file.
  kafka::client::login_settings oauth = {};
  /// To log once.
  std::vector<std::string> warnings = {};
};

/// Errors: invalid_config, which names the property and contains no secret.
[[nodiscard]] error read_endpoints(const config& settings, endpoints& out);

/// `token` replaces the endpoint's authorization if it is not empty.
[[nodiscard]] net::http_request http_request_for(const endpoint& to, std::string_view headers, const secret& token,
                                                 const rest_request& request);

}  // namespace kafka::registry
