// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <kafka/error.hpp>

#include "base/time.hpp"

namespace kafka::client {

/// Decides when a client that no broker has ever accepted may try again after brokers refused it. Brokers count failed
/// logins, and many directories lock an account after a few of them; a client opens one connection per broker and lane.
/// For the other clients, see login_pacer. Pure.
class login_gate {
 public:
  /// No broker accepts this client.
  void refused(const error& why, steady_time now);
  /// A broker accepts it.
  void accepted() noexcept { *this = {}; }
  /// The user made a call. That justifies another attempt, but not for each of several calls in quick succession.
  void user_called(steady_time now);
  /// The client has other credentials now, which justify an attempt at once.
  void credentials_changed() noexcept { opens_at_ = {}; }

  /// Why no connection may be opened now. No error: connections may be opened, but only one at a time if is_in_doubt().
  [[nodiscard]] const error& closed(steady_time now) const noexcept;
  /// Whether the last attempt was refused.
  [[nodiscard]] bool is_in_doubt() const noexcept { return refusals_ != 0; }

 private:
  error why_;
  unsigned refusals_ = 0;  // in a row
  steady_time opens_at_{};
  steady_time opens_for_user_at_{};
};

}  // namespace kafka::client
