// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/login_gate.hpp"

#include <algorithm>

#include "base/everlasting.hpp"

namespace kafka::client {

namespace {

/// The pause between login attempts while no call of the application is waiting.
constexpr std::chrono::seconds background_pause{10};

/// The pause before a call of the application may cause another login attempt. There is none after the first rejection,
/// whose cause may have been a typing error.
std::chrono::seconds pause_for_user(unsigned refusals) noexcept {
  if (refusals < 2) return {};
  return std::min(std::chrono::seconds(1 << std::min(refusals - 2, 8U)), background_pause);
}

}  // namespace

void login_gate::refused(const error& why, steady_time now) {
  why_ = why;
  ++refusals_;
  opens_at_ = now + background_pause;
  opens_for_user_at_ = now + pause_for_user(refusals_);
}

void login_gate::user_called(steady_time now) {
  if (now >= opens_for_user_at_) opens_at_ = std::min(opens_at_, now);
}

const error& login_gate::closed(steady_time now) const noexcept {
  return is_in_doubt() && now < opens_at_ ? why_ : everlasting<error>();
}

}  // namespace kafka::client
