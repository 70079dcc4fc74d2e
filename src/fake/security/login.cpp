// SPDX-License-Identifier: Apache-2.0
#include "fake/security/login.hpp"

#include <algorithm>
#include <chrono>

#include "fake/cluster_state.hpp"

namespace kafka::fake {

namespace {

/// A handshake that comes sooner after the last re-authentication does not start another one.
constexpr std::chrono::seconds renewal_interval_min{1};

/// The principal as it appears in the error messages of brokers: `User.alice`.
std::string dotted(std::string principal) {
  std::replace(principal.begin(), principal.begin() + static_cast<std::ptrdiff_t>(principal.find(':') + 1), ':', '.');
  return principal;
}

}  // namespace

login::admission login::admit(api_key key, std::size_t frame_bytes, instant now) {
  if (at_ == stage::done) {
    const bool may_renew = expires_ != never && now.steady - renewal_interval_min >= renewed_at_;
    if (key == api_key::sasl_handshake && may_renew) {
      renewed_at_ = now.steady;
      is_renewal_ = true;
      at_ = stage::handshake;
      return admission::handled;
    }
    return now.steady > expires_ ? admission::closed : admission::handled;
  }
  if (frame_bytes > frame_bytes_max || at_ == stage::other_mechanism) return admission::closed_late;
  if (at_ == stage::exchanging) {
    return key == api_key::sasl_authenticate ? admission::handled : admission::out_of_order;
  }
  const bool is_expected = key == api_key::sasl_handshake || (key == api_key::api_versions && at_ == stage::opening);
  return is_expected ? admission::handled : admission::closed;
}

void login::sent_versions() noexcept {
  if (at_ == stage::opening) at_ = stage::handshake;
}

void login::begin(const std::string& mechanism, bool is_bare, const sasl_accounts& accounts, cluster_state& state) {
  if (is_renewal_ && mechanism != mechanism_) {
    at_ = stage::other_mechanism;
    return;
  }
  mechanism_ = mechanism;
  is_bare_ = is_bare;
  exchange_ = make_sasl_server(mechanism, accounts, std::to_string(state.random().next()), is_renewal_);
  at_ = stage::exchanging;
}

login::answer login::take(std::string_view token, cluster_state& state, instant now) {
  sasl_server::step step = exchange_->received(token);
  if (!step.is_done) return {.refused = {step.code, std::move(step.text)}, .bytes = std::move(step.bytes)};
  std::string principal = "User:" + step.user;
  if (is_renewal_ && principal != principal_) {
    return {
        .refused = {broker_errc::sasl_authentication_failed, "Cannot change principals during re-authentication from " +
                                                                 dotted(principal_) + ": " + dotted(principal)}};
  }
  principal_ = std::move(principal);
  // In Kafka 2.1, sessions do not expire.
  const auto lifetime =
      state.versions().name == "2.1" ? std::chrono::milliseconds(0) : state.security().session_lifetime;
  expires_ = lifetime.count() > 0 ? now.steady + lifetime : never;
  at_ = stage::done;
  state.count_login();
  return {.bytes = std::move(step.bytes), .lifetime = lifetime};
}

}  // namespace kafka::fake
