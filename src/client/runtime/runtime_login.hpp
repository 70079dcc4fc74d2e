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

/// Supplies the OAuth tokens or Kerberos tickets with which the connections of one client authenticate. The client
/// releases this object on the strand when it shuts down. Connections that still wait for a token are then never called
/// back.
class token_supply {
 public:
  virtual ~token_supply() = default;
  /// Receives the reason why connections are waiting for a token, and whether an attempt to get a token has failed. An
  /// empty error means that no connection waits any more. May be called from inside a connection's request for a login.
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

/// Creates the source of logins for the connections of one client. It is used on `strand`, and calls all handlers
/// there. Throws kafka::error for a configuration that cannot authenticate to any broker.
[[nodiscard]] login_supply make_login_supply(const security_config& config, const io::executor_ptr& strand,
                                             const log_handler& log, const thread_start_handler& on_thread_start = {});
/// The fraction of a login's lifetime after which to authenticate again. It is random, so that connections do not all
/// re-authenticate at once.
[[nodiscard]] double random_renewal_point();

}  // namespace kafka::client
