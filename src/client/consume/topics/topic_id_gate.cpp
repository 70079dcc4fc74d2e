// SPDX-License-Identifier: Apache-2.0
#include "client/consume/topics/topic_id_gate.hpp"

#include <algorithm>
#include <chrono>

namespace kafka::client {

namespace {

/// How long a topic id from the coordinator is trusted: `id_trust` if the client's metadata has the same id, and
/// `disputed_id_trust` if it has another.
constexpr std::chrono::milliseconds id_trust{1000};
constexpr std::chrono::milliseconds disputed_id_trust{100};
/// The longest wait for the metadata to agree with the coordinator, which may itself be the broker that lags. It is
/// shorter than the time that a revocation waits for its commit, even with the shortest session timeout that brokers
/// allow by default.
constexpr std::chrono::seconds id_dispute_max{2};

}  // namespace

bool topic_id_gate::admits(const std::set<std::string>& topics, const watched& is_watched, metadata& cluster,
                           steady_time now) {
  if (!asked_.empty()) return false;
  std::vector<std::string> doubted;
  bool must_ask = false;
  bool is_disputed = false;
  for (const std::string& name : topics) {
    const topic_view* const known = cluster.view().find(name);
    if (!known || known->id.is_zero() || (!known->failure && is_watched(name))) continue;
    doubted.push_back(name);
    const report& last = reported_[name];
    const bool differs = group::differ(last.id, known->id);
    // Ask the coordinator again if its last response is too old. A response without the topic expires at once, because
    // the topic may be recreated at any time.
    must_ask = must_ask || now > (last.id.is_zero() ? last.at : last.at + (differs ? disputed_id_trust : id_trust));
    is_disputed = is_disputed || differs;
  }
  if (must_ask) {
    std::erase_if(reported_, [now](const auto& one) { return now > one.second.at + id_trust; });
    request_.emplace().allow_auto_topic_creation = false;
    // Request all these topics, because the ids that are still trusted could expire before the response arrives.
    for (const std::string& name : doubted) request_->topics->emplace_back().name = name;
    asked_ = std::move(doubted);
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
  for (const std::string& name : std::exchange(asked_, {})) reported_[name] = {{}, now};
  if (!response) return reported_.clear();
  for (const auto& topic : response->topics) {
    if (topic.name && topic.error_code == 0) reported_[*topic.name] = {topic.topic_id, now};
  }
}

steady_time topic_id_gate::opens_at() const noexcept {
  if (!asked_.empty()) return never;
  return disputed_at_ == never ? steady_time() : disputed_at_ + id_dispute_max;
}

}  // namespace kafka::client
