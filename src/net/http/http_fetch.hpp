// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <functional>
#include <memory>

#include <kafka/error.hpp>

#include "io/executor.hpp"
#include "net/http/http_answer.hpp"
#include "net/http/http_proxy.hpp"
#include "net/resolve.hpp"
#include "net/tls/tls_context.hpp"

namespace kafka::net {

/// Returns the value of an environment variable of this process; empty if it is not set.
[[nodiscard]] std::string variable_of_process(const char* name);

struct http_fetch_options {
  /// Null if no URL uses https.
  std::shared_ptr<tls_source> tls = {};
  std::chrono::milliseconds connect_timeout = std::chrono::seconds(10);
  /// The longest time from establishing the TCP connection until the end of the response.
  std::chrono::milliseconds read_timeout = std::chrono::seconds(10);
  resolve_function resolve = resolve_by_system;
  /// Reads environment variables, such as those that name the proxies.
  environment variables = variable_of_process;
};

/// Called once, on the executor. If `why` is an error, only retry_after() of `answer` is meaningful.
using http_fetched = std::function<void(const error& why, const http_answer& answer)>;

/// Sends a request over a new connection, directly or through a proxy. Must be called on `executor`, a strand.
/// Destroying the returned object, which must also happen on the strand, cancels the request. `done` is then not
/// called, unless its call has already been posted.
[[nodiscard]] std::shared_ptr<void> http_fetch(const io::executor_ptr& executor,
                                               const std::shared_ptr<const http_fetch_options>& options,
                                               http_request request, http_fetched done);

}  // namespace kafka::net
