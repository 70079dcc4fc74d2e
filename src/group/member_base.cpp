// SPDX-License-Identifier: Apache-2.0
#include "group/member_base.hpp"

#include <utility>

namespace kafka::group {

void member_base::polled(steady_time now) {
  polled_at_ = now;
  ever_polled_ = true;
  if (state_ == state::idle) begin(now);
}

void member_base::end_leaving(state next, steady_time now) {
  state_ = next;
  if (std::exchange(returns_, false) && next == state::idle) begin(now);
}

steady_time member_base::expiry() const {
  if (state_ == state::idle || state_ == state::leaving || state_ == state::gone) return never;
  return std::min(polled_at_ + settings_.max_poll_interval, state_ == state::stable ? session_ends_ : never);
}

void member_base::expire(steady_time now) {
  if (now < expiry()) return;
  const bool was_polled = now < polled_at_ + settings_.max_poll_interval;
  lose_all({client_errc::timed_out, was_polled
                                        ? "no heartbeat succeeded within session.timeout.ms"
                                        : "left the group because poll was not called within max.poll.interval.ms"});
  drop_answer_ = in_flight_;
  enter(state::leaving, now);
}

void member_base::enter(state next, steady_time now) {
  state_ = next;
  failures_ = 0;
  retry_at_ = now;
}

void member_base::retry(steady_time now) {
  retry_at_ = now + pause_after(failures_++);
}

std::chrono::milliseconds member_base::pause_after(unsigned vain_joins) {
  const backoff pause{settings_.retry_backoff, settings_.retry_backoff_max};
  return pause.wait(vain_joins, random_);
}

membership::standing member_base::stands() const noexcept {
  switch (state_) {
    case state::joining:
    case state::assigning:
    case state::syncing:
      return standing::joining;
    case state::stable:
      return vain_joins_ > 0 ? standing::unproven : standing::stable;
    case state::revoking:
      return standing::stable;
    case state::idle:
    case state::leaving:
    case state::gone:
      break;
  }
  return standing::outside;
}

void member_base::fail(error why) {
  lose_all(why);
  news_.push_back({membership_news::kind::failed, {}, std::move(why)});
  set_last_failure({});
  state_ = state::gone;
}

}  // namespace kafka::group
