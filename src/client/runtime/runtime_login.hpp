// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <functional>
#include <memory>

#include <kafka/config.hpp>
#include <kafka/error.hpp>
#include <kafka/log.hpp>
#include <kafka/security.hpp>

#include "net/connection_pool.hpp"

namespace kafka::client {

/// The tokens that the connections of one client log in with. The client releases them at its end, on the strand. That
/// ends all requests for tokens, and connections get no answer any more.
class token_supply {
 public:
  virtual ~token_supply() = default;
  /// Is told why connections wait for a token, and whether an attempt to get one has failed. No error: none waits any
  /// more. Called from inside calls of the connections.
  using listener = std::function<void(const error& why, bool has_failed)>;
  virtual void on_wait(listener hears) = 0;
};

struct login_supply {
  /// Null if the client needs no login.
  net::login_source source = {};
  /// Null without OAUTHBEARER or GSSAPI.
  std::shared_ptr<token_supply> tokens = {};
  /// Whether the credentials_provider now returns other credentials than for the last login. Null without a provider.
  std::function<bool()> has_new_password = {};
};

/// The logins for the connections of one client. Used on `strand`, where all answers are delivered. Throws kafka::error
/// for a configuration that cannot log in to any broker.
[[nodiscard]] login_supply make_login_supply(const security_config& config, const io::executor_ptr& strand,
                                             const log_handler& log, const thread_start_handler& on_thread_start = {});
/// The part of a login's lifetime after which to authenticate again. It is random, so that connections do not all do
/// so at once.
[[nodiscard]] double random_renewal_point();

}  // namespace kafka::client
