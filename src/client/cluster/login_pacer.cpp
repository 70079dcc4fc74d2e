// SPDX-License-Identifier: Apache-2.0
#include "client/cluster/login_pacer.hpp"

#include <algorithm>
#include <chrono>

#include "base/deadline.hpp"

namespace kafka::client {

namespace {

constexpr std::chrono::milliseconds login_pause_min{250};
constexpr std::chrono::milliseconds login_pause_max{10'000};
constexpr unsigned login_pause_doublings = 6;
/// Among brokers with equal pauses, the one whose last rejection is oldest is tried first, by this much.
constexpr std::chrono::milliseconds head_start{10};
/// A longer gap between two rejections starts a new series. The client has not been retrying, so it cannot know whether
/// brokers would have rejected it all that time.
constexpr std::chrono::minutes rejection_gap_max{1};

}  // namespace

void login_pacer::begin(std::int32_t node_id, steady_time now) noexcept {
  const auto found = std::ranges::find(brokers_, node_id, &rejecting_broker::node_id);
  if (found == brokers_.end()) return;
  found->is_released = false;
  attempted_at_ = now;
}

void login_pacer::rejected(std::int32_t node_id, steady_time now, random_source& random) {
  const auto found = std::ranges::find(brokers_, node_id, &rejecting_broker::node_id);
  const unsigned before = found == brokers_.end() ? 0 : found->rejections;
  forget(node_id);
  brokers_.push_back({node_id, before + 1});
  limit_at_ = limit_for(now);
  attempted_at_ = rejected_at_ = now;
  jitter_ = 0.8 + 0.4 * random.unit();
}

void login_pacer::accepted(std::int32_t node_id) noexcept {
  limit_at_ = never;
  has_given_up_ = false;
  const std::size_t before = brokers_.size();
  forget(node_id);
  if (brokers_.size() != before) release();
}

void login_pacer::forget(std::int32_t node_id) noexcept {
  std::erase_if(brokers_, [node_id](const rejecting_broker& one) { return one.node_id == node_id; });
}

void login_pacer::release() noexcept {
  for (rejecting_broker& one : brokers_) one.is_released = true;
}

void login_pacer::give_up() noexcept {
  has_given_up_ = true;
  brokers_.clear();
}

steady_time login_pacer::limit_for(steady_time now) const noexcept {
  if (!limit_) return never;
  return limit_at_ != never && now - rejected_at_ <= rejection_gap_max ? limit_at_ : deadline_after(now, *limit_);
}

bool login_pacer::is_final(steady_time now) const noexcept {
  return has_given_up_ || limit_for(now) <= now;
}

steady_time login_pacer::turn_of(std::int32_t node_id) const noexcept {
  const auto found = std::ranges::find(brokers_, node_id, &rejecting_broker::node_id);
  if (found == brokers_.end() || found->is_released) return {};
  const std::chrono::milliseconds pause = std::min<std::chrono::milliseconds>(
      login_pause_min * (1 << std::min(found->rejections - 1, login_pause_doublings)), login_pause_max);
  const steady_time turn = attempted_at_ + std::chrono::ceil<std::chrono::milliseconds>(pause * jitter_) +
                           head_start * (found - brokers_.begin());
  return attempted_at_ < limit_at_ ? std::min(turn, limit_at_) : turn;
}

}  // namespace kafka::client
