// SPDX-License-Identifier: Apache-2.0
#include "cli/session/share_watch.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "cli/session/broker_watch.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli {

share_watch::share_watch(const cluster_options& options)
    : timeout_(options.timeout_given ? std::optional(options.timeout) : std::nullopt) {}

consumer_config share_watch::attached_to(consumer_config config) {
  config.connection.on_request = [this](const request_observation& request) {
    if (request.api != api_key::share_fetch || request.failure) return;
    responded_at_ = clock::now();
    has_response_ = true;
  };
  return config;
}

bool share_watch::absorbs(const share_consumer& from, const error& problem) {
  // The polls of a share consumer have this code only for a response that is still arriving.
  const bool is_arriving = problem == client_errc::timed_out;
  const auto is_slow = [](const auto& broker) { return broker.second == broker_state::slow; };
  if (!has_reported_ && (is_arriving || std::ranges::any_of(from.metrics().broker_states, is_slow))) {
    has_reported_ = true;
    notice(std::string("kafka-cli: consume: ") + slow_notice);
  }
  const auto now = clock::now();
  if (problem == client_errc::request_timed_out || is_arriving) {
    if (!stall_ || responded_at_.load() > stalled_at_) stalled_at_ = now;
    stall_ = problem;
  }
  // A consumer reports a stall after this time. The silence before it may have been the pause of a quota.
  constexpr std::chrono::seconds stall_delay{8};
  const clock::time_point responded_at = responded_at_;
  if (timeout_ && responded_at < stalled_at_ && now - std::max(responded_at, stalled_at_ - stall_delay) >= *timeout_)
    throw error(client_errc::timed_out, "no progress for " + seconds_text(*timeout_) + ": " + stall_.cause());
  return is_arriving;
}

}  // namespace kafka::cli
