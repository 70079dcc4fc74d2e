// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>

#include <kafka/error.hpp>
#include <kafka/security.hpp>

#include "net/http/http_fetch.hpp"
#include "net/sasl/aws_login.hpp"

namespace kafka::client {

/// Receives a token, or the error. After an error, `pause` is how long the service wants the client to wait before it
/// retries (Retry-After), or 0.
using fetched_token = std::function<void(const error& why, const bearer_token& token, std::chrono::milliseconds pause)>;

/// Gets a token for Amazon MSK, with the environment variables in `options`. Must be called on `executor`, a strand,
/// where `done` is called once. Destroying the returned object on that strand cancels the attempt, and `done` is then
/// not called.
[[nodiscard]] std::shared_ptr<void> fetch_aws_token(const io::executor_ptr& executor,
                                                    std::shared_ptr<const net::http_fetch_options> options,
                                                    const net::aws_login_settings& settings,
                                                    const std::string& broker_host, fetched_token done);

}  // namespace kafka::client
