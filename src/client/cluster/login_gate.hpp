// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <kafka/error.hpp>

#include "base/time.hpp"

namespace kafka::client {

/// Decides when a client that no broker has ever accepted may try again after brokers have rejected its login. Brokers
/// count failed logins, and many directories lock an account after a few of them; a client opens one connection per
/// broker and lane. login_pacer handles clients that were accepted before, until their rejection is final. Pure.
class login_gate {
 public:
  /// Records that no broker has accepted this client's login, and starts the pause.
  void refused(const error& why, steady_time now);
  /// Records that a broker has accepted a login, which ends all pauses.
  void accepted() noexcept { *this = {}; }
  /// Records a call of the application. A call shortens the pause before the next login attempt, but after repeated
  /// rejections some pause remains, so that frequent calls do not cause one attempt each.
  void user_called(steady_time now);
  /// The client has other credentials now, which justify an attempt at once.
  void credentials_changed() noexcept { opens_at_ = {}; }

  /// Returns the rejection because of which no connection may be opened now. If the error is empty, connections may be
  /// opened, but only one at a time while is_in_doubt().
  [[nodiscard]] const error& closed(steady_time now) const noexcept;
  /// Whether the last attempt was rejected.
  [[nodiscard]] bool is_in_doubt() const noexcept { return refusals_ != 0; }

 private:
  error why_;
  unsigned refusals_ = 0;  // in a row
  steady_time opens_at_{};
  steady_time opens_for_user_at_{};
};

}  // namespace kafka::client
