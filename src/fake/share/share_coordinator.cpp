// SPDX-License-Identifier: Apache-2.0
#include "fake/share/share_coordinator.hpp"

#include <algorithm>

#include "fake/cluster_state.hpp"

namespace kafka::fake {

namespace {

template <class Map, class Key>
auto* entry_in(Map& all, const Key& key) noexcept {
  const auto found = all.find(key);
  return found == all.end() ? nullptr : &found->second;
}

}  // namespace

std::int16_t share_coordinator::version() const noexcept {
  const auto& features = state_.versions().features;
  const auto found = std::ranges::find(features, std::string_view("share.version"), &broker_feature::name);
  return found == features.end() ? std::int16_t{0} : found->finalized;
}

share_group* share_coordinator::find(std::string_view group) noexcept {
  return entry_in(groups_, group);
}
share_coordinator::session* share_coordinator::find(const session_name& name) noexcept {
  return entry_in(sessions_, name);
}
share_partition* share_coordinator::find(std::string_view group, const share_key& key) noexcept {
  share_group* const found = find(group);
  return found ? entry_in(found->partitions(), key) : nullptr;
}

refusal share_coordinator::require(const std::string& group, bool creates) {
  if (groups_.contains(group)) return {};
  if (state_.groups().exists(group))
    return {broker_errc::group_id_not_found, "Group " + group + " is not a share group."};
  if (!creates) return {broker_errc::group_id_not_found, "Group " + group + " not found."};
  groups_.try_emplace(group, state_, group);
  return {};
}

broker_errc share_coordinator::remove(const std::string& group) {
  if (!groups_.at(group).members().empty()) return broker_errc::non_empty_group;
  groups_.erase(group);
  return broker_errc::none;
}

void share_coordinator::forget_topic(const uuid& id) {
  for (auto& [name, group] : groups_) group.forget_topic(id);
}

fake_share_state share_coordinator::state_of(std::string_view group, const share_key& key) {
  share_partition* const found = find(group, key);
  return found ? found->snapshot() : fake_share_state();
}

broker_errc share_coordinator::enter(const session_name& name, std::int32_t epoch, connection_id connection) {
  if (epoch == 0) {
    sessions_.erase(name);
    std::erase(disconnected_, name);
    const auto others = std::ranges::count_if(sessions_, [&](const auto& one) { return one.first.node == name.node; });
    if (others >= share_settings(state_, name.group).number("share.max.share.sessions"))
      return broker_errc::share_session_limit_reached;
    sessions_.emplace(name, session{connection});
    return broker_errc::none;
  }
  session* const found = find(name);
  if (!found) return broker_errc::share_session_not_found;
  if (epoch == -1) return broker_errc::none;
  if (epoch != found->epoch) return broker_errc::invalid_share_session_epoch;
  found->epoch = epoch == INT32_MAX ? 1 : epoch + 1;
  return broker_errc::none;
}

void share_coordinator::end(const session_name& name, instant now) {
  const auto ended = sessions_.extract(name);
  if (!ended) return;
  for (const share_key& key : ended.mapped().partitions) {
    share_partition* const found = find(name.group, key);
    if (found && state_.find_topic(key.first)->find_partition(key.second)->leader == name.node)
      found->release(name.member, now);
  }
}

void share_coordinator::connection_ended(connection_id connection) {
  for (const auto& [name, one] : sessions_) {
    if (one.connection == connection) disconnected_.push_back(name);
  }
}

steady_time share_coordinator::deadline() const noexcept {
  steady_time first = disconnected_.empty() ? never : steady_time::min();
  for (const auto& [name, group] : groups_) first = std::min(first, group.deadline());
  return first;
}

void share_coordinator::advance(instant now) {
  for (const session_name& name : std::exchange(disconnected_, {})) end(name, now);
  for (auto& [name, group] : groups_) group.advance(now);
}

}  // namespace kafka::fake
