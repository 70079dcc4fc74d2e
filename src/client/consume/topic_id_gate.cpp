// SPDX-License-Identifier: Apache-2.0
#include "client/consume/topic_id_gate.hpp"

#include <algorithm>
#include <chrono>

namespace kafka::client {

namespace {

/// A topic id counts for ten round trips, within these limits, so that asking slows frequent commits by a tenth.
constexpr steady_time::duration id_trust_min = std::chrono::milliseconds(100);
constexpr steady_time::duration id_trust_max = std::chrono::seconds(1);
/// The coordinator may be the broker that lags. This is less than a revocation waits for its commit with the shortest
/// session timeout that brokers allow by default.
constexpr std::chrono::seconds id_dispute_max{2};

}  // namespace

bool topic_id_gate::admits(const std::set<std::string>& topics, const watched& is_watched, metadata& cluster,
                           steady_time now) {
  if (asked_at_ != never) return false;
  group::topic_ids doubted;
  bool must_ask = false;
  bool is_disputed = false;
  for (const std::string& name : topics) {
    const topic_view* const known = cluster.view().find(name);
    if (!known || known->id.is_zero() || (!known->failure && is_watched(name))) continue;
    doubted.try_emplace(name);
    const auto reported = reported_.find(name);
    must_ask = must_ask || reported == reported_.end() || now > valid_until_;
    is_disputed = is_disputed || (reported != reported_.end() && group::differ(reported->second, known->id));
  }
  if (must_ask) {
    request_.emplace().allow_auto_topic_creation = false;
    for (const auto& [name, id] : doubted) request_->topics->emplace_back().name = name;
    reported_ = std::move(doubted);
    asked_at_ = now;
    return false;
  }
  disputed_at_ = std::min(disputed_at_, now);
  if (is_disputed && now < opens_at()) {
    cluster.invalidate();
    return false;
  }
  disputed_at_ = never;
  return true;
}

void topic_id_gate::on_response(const protocol::metadata_response* response, steady_time now) {
  const steady_time::duration took = now - std::exchange(asked_at_, never);
  if (!response) return reported_.clear();
  for (const auto& topic : response->topics) {
    if (topic.name && topic.error_code == 0) reported_[*topic.name] = topic.topic_id;
  }
  // A deleted topic may be back for the next attempt.
  const bool lacks_topic = std::ranges::any_of(reported_, [](const auto& one) { return one.second.is_zero(); });
  valid_until_ = lacks_topic ? now : now + std::clamp(10 * took, id_trust_min, id_trust_max);
}

steady_time topic_id_gate::opens_at() const noexcept {
  if (asked_at_ != never) return never;
  return disputed_at_ == never ? steady_time() : disputed_at_ + id_dispute_max;
}

}  // namespace kafka::client
