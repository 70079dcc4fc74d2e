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

/// The environment of this process.
[[nodiscard]] std::string variable_of_process(const char* name);

struct http_fetch_options {
  /// Null if no URL uses https.
  std::shared_ptr<tls_source> tls = {};
  std::chrono::milliseconds connect_timeout = std::chrono::seconds(10);
  /// The limit from the end of the connect to the end of the response.
  std::chrono::milliseconds read_timeout = std::chrono::seconds(10);
  resolve_function resolve = resolve_by_system;
  /// Names the proxies.
  environment variables = variable_of_process;
};

/// Called once, on the executor. If there is an error, nothing of `answer` counts but retry_after().
using http_fetched = std::function<void(const error& why, const http_answer& answer)>;

/// Sends a request over a separate connection or a proxy. Must be called on `executor`, a strand. Destroying the
/// returned object cancels the attempt; this must happen on the strand, too, and `done` is not called then.
[[nodiscard]] std::shared_ptr<void> http_fetch(const io::executor_ptr& executor,
                                               const std::shared_ptr<const http_fetch_options>& options,
                                               http_request request, http_fetched done);

}  // namespace kafka::net
