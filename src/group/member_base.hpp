// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <utility>
#include <vector>

#include "base/backoff.hpp"
#include "base/time.hpp"
#include "group/early_heartbeats.hpp"
#include "group/membership.hpp"

namespace kafka::group {

/// What members of the classic and the consumer group protocol (KIP-848) share: their state, the backoff between
/// attempts, and the timeouts after which a member loses all partitions.
class member_base : public membership {
 public:
  void polled(steady_time now) final;
  [[nodiscard]] bool is_gone() const noexcept final { return state_ == state::gone; }
  void expire(steady_time now) final;
  [[nodiscard]] steady_time expiry() const final;
  void on_new_cluster(const error& why, steady_time now) final {
    if (stands() != standing::outside) rejoin(why, now);
  }
  [[nodiscard]] std::vector<membership_news> take_news() final { return std::exchange(news_, {}); }
  [[nodiscard]] state current_state() const noexcept final { return state_; }
  [[nodiscard]] standing stands() const noexcept final;
  [[nodiscard]] const member_settings& settings() const noexcept final { return settings_; }

 protected:
  member_base(member_settings settings, std::uint64_t seed) : settings_(std::move(settings)), random_(seed) {}

  /// Starts to join the group if there is a subscription and the application has polled. Called in the state `idle`.
  virtual void begin(steady_time now) = 0;
  /// The member has left. A waiting poll would not tell it to join for a new subscription, so it does that at once.
  void end_leaving(state next, steady_time now);
  /// Gives up all assigned partitions and reports them as lost.
  virtual void lose_all(const error& why) = 0;
  /// Gives up all partitions like lose_all(), and then joins as a member that the coordinator does not know.
  virtual void rejoin(const error& why, steady_time now) = 0;

  void enter(state next, steady_time now);
  /// Counts a failed request, and sets `retry_at_` after a backoff that grows with each failure. enter() resets the
  /// count.
  void retry(steady_time now);
  /// The retry backoff, with jitter, after `vain_joins` earlier consecutive failures of any kind.
  [[nodiscard]] std::chrono::milliseconds pause_after(unsigned vain_joins);
  void fail(error why);

  const member_settings settings_;
  random_source random_;
  state state_ = state::idle;
  bool in_flight_ = false;
  bool drop_answer_ = false;
  bool ever_polled_ = false;
  /// The application has subscribed again while the member was leaving.
  bool returns_ = false;
  steady_time next_heartbeat_{};
  early_heartbeats early_{settings_.first_heartbeat};
  /// When the member considers its session expired; see member_settings::times_own_session. Applies only in the state
  /// `stable`.
  steady_time session_ends_ = never;
  steady_time retry_at_{};
  unsigned failures_ = 0;
  /// How many times in a row the member had to rejoin the group without its membership having lasted in between.
  /// Determines the backoff before the next join, and is reset by a successful heartbeat some time after a join.
  unsigned vain_joins_ = 0;
  std::vector<membership_news> news_;

 private:
  steady_time polled_at_{};
};

}  // namespace kafka::group
