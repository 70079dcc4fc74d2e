// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>

#include "client/runtime/runtime.hpp"
#include "client/runtime/runtime_login.hpp"
#include "net/connection_pool.hpp"

namespace kafka::client {

struct connection_supply {
  /// How to open connections: timeouts, TLS and login.
  net::connection_options options = {};
  /// See login_supply.
  std::shared_ptr<token_supply> tokens = {};
  /// Owns the application's handler. Threads that may outlive the client hold only a weak reference, because the
  /// handler's code may be unloaded after the client is gone.
  std::shared_ptr<const thread_start_handler> on_thread_start = {};
  /// See login_supply.
  std::function<bool()> has_new_password = {};
};

/// Prepares what the connections of a client need; they are used on `strand`. Throws kafka::error for settings, such as
/// certificates or logins, that cannot work with any broker.
[[nodiscard]] connection_supply make_connection_supply(const runtime_options& options, const io::executor_ptr& strand);

}  // namespace kafka::client
