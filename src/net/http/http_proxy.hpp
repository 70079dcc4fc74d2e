// SPDX-License-Identifier: Apache-2.0
// Selects an HTTP proxy from environment variables such as https_proxy, by the rules of curl. Does no I/O.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include <kafka/error.hpp>
#include <kafka/secret.hpp>

#include "base/syntax/url.hpp"
#include "net/http/http_answer.hpp"

namespace kafka::net {

/// The value of an environment variable; empty if it is not set.
using environment = std::function<std::string(const char* name)>;

struct http_proxy {
  /// Only the host and the port are used.
  http_url url = {};
  /// The name of the proxy in error messages, such as "the proxy proxy.example:3128 (https_proxy)".
  std::string name = {};
  /// The Proxy-Authorization header, including its line end. Empty if the proxy's URL has no credentials.
  secret header = {};
};

/// Finds the proxy for requests to `to`: http_proxy for http; https_proxy or HTTPS_PROXY for https; otherwise all_proxy
/// or ALL_PROXY. None for the hosts in no_proxy or NO_PROXY. The error is invalid_config if this client cannot use the
/// proxy.
[[nodiscard]] error find_proxy(const http_url& to, const environment& variables, std::optional<http_proxy>& out);

/// Whether a list such as no_proxy matches `host`: by its name, a parent domain, its address, or a network such as
/// 10.0.0.0/8. A list that is just `*` matches every host.
[[nodiscard]] bool is_listed(std::string_view host, std::string_view list);

/// Rewrites a plain http request for a proxy: adds scheme and host to the request line, and the proxy's credentials.
[[nodiscard]] secret request_through(const http_proxy& proxy, const http_request& request);

/// The CONNECT request that makes the proxy open a tunnel to the https server `to`.
[[nodiscard]] secret connect_request(const http_proxy& proxy, const http_url& to);

}  // namespace kafka::net
