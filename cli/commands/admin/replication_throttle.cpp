// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/admin/replication_throttle.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <map>
#include <set>

#include "base/syntax/words.hpp"
#include "cli/session/failures.hpp"
#include "cli/text/notice.hpp"

namespace kafka::cli {
namespace {

constexpr const char* rate_keys[] = {"leader.replication.throttled.rate", "follower.replication.throttled.rate"};
constexpr const char* replica_keys[] = {"leader.replication.throttled.replicas",
                                        "follower.replication.throttled.replicas"};

bool is_throttle(const config_resource& resource, const config_entry& entry) {
  const bool of_broker = resource.type == config_resource::kind::broker;
  const auto& keys = of_broker ? rate_keys : replica_keys;
  return std::find(std::begin(keys), std::end(keys), entry.name) != std::end(keys) &&
         entry.source == (of_broker ? config_source::dynamic_broker : config_source::topic);
}

using throttle_edit = std::function<std::optional<config_change>(const config_resource&, const config_entry&)>;

/// Calls `edit` for each throttle setting that these resources have, and applies the results.
throttle_changes edit_throttles(admin_session& admin, const std::vector<config_resource>& resources,
                                const throttle_edit& edit) {
  throttle_changes out;
  const auto passes = [&out](const auto& result) {
    // A topic may have been deleted meanwhile.
    if (result.failure && result.failure != broker_errc::unknown_topic_or_partition)
      out.failed.push_back(result.failure.with_context(to_string(result.resource) + " may keep its throttle"));
    return !result.failure;
  };
  std::vector<config_alteration> alterations;
  for (const config_description& description : admin->describe_configs(resources)) {
    if (!passes(description)) continue;
    config_alteration one{description.resource, {}};
    for (const config_entry& entry : description.entries) {
      if (!is_throttle(one.resource, entry)) continue;
      if (const auto change = edit(one.resource, entry)) one.changes.push_back(*change);
    }
    if (!one.changes.empty()) alterations.push_back(std::move(one));
  }
  if (alterations.empty()) return out;
  for (const config_result& each : admin->alter_configs(alterations)) {
    if (passes(each)) out.changed.push_back(each.resource);
  }
  return out;
}

/// The change that takes these partitions out of a list such as `0:1,0:2,1:3`, if it has any of them.
std::optional<config_change> without_partitions(const config_entry& list, const std::set<std::string>& partitions) {
  std::string removed;
  bool has_others = false;
  for (const std::string& item : words_of(list.value.value_or(""), ", ")) {
    if (partitions.contains(item.substr(0, item.find(':')))) {
      removed += (removed.empty() ? "" : ",") + item;
    } else {
      has_others = true;
    }
  }
  if (removed.empty()) return std::nullopt;
  if (has_others) return config_change{list.name, removed, config_change::operation::subtract};
  return config_change{list.name, {}, config_change::operation::unset};
}

config_change unset_throttle(const config_resource& /*resource*/, const config_entry& entry) {
  return {entry.name, {}, config_change::operation::unset};
}

std::vector<config_resource> broker_resources(admin_session& admin) {
  std::vector<config_resource> out;
  for (const node& each : admin->describe_cluster().brokers)
    out.push_back({config_resource::kind::broker, std::to_string(each.id)});
  return out;
}

/// What some moves need to be throttled.
struct throttled_parts {
  std::set<std::int32_t> brokers;
  /// By topic, the items such as `0:1` for each of replica_keys.
  std::map<std::string, std::array<std::vector<std::string>, 2>> replicas;
};

throttled_parts parts_to_throttle(const std::vector<replica_placement>& moves, const replicas_by_partition& before) {
  throttled_parts out;
  for (const replica_placement& each : moves) {
    const auto found = before.find(each.partition);
    // The cluster will reject its move.
    if (found == before.end()) continue;
    // Old replicas send, and new ones take.
    const std::vector<std::int32_t>& old = found->second;
    const auto add = [&](std::size_t side, std::int32_t broker) {
      out.brokers.insert(broker);
      out.replicas[each.partition.topic].at(side).push_back(std::to_string(each.partition.partition) + ":" +
                                                            std::to_string(broker));
    };
    for (const std::int32_t broker : old) add(0, broker);
    for (const std::int32_t broker : *each.replicas) {
      if (std::find(old.begin(), old.end(), broker) == old.end()) add(1, broker);
    }
  }
  return out;
}

/// Null if the broker or topic had no such setting of its own.
const config_entry* own_throttle(const config_description& described, const char* key) {
  const auto found = std::ranges::find(described.entries, std::string_view(key), &config_entry::name);
  return found != described.entries.end() && is_throttle(described.resource, *found) ? &*found : nullptr;
}

/// Throws kafka::error if the broker has not told its earlier limit.
std::vector<config_change> restored_rates(const config_description& earlier) {
  std::vector<config_change> out;
  for (const char* key : rate_keys) {
    const config_entry* const rate = own_throttle(earlier, key);
    if (rate && !rate->value) throw error(client_errc::unsupported_feature, "it does not report its earlier limit");
    out.push_back(rate ? config_change{key, *rate->value} : config_change{key, {}, config_change::operation::unset});
  }
  return out;
}

std::vector<config_change> restored_replicas(const config_description& earlier, throttled_parts& added,
                                             throttled_parts& kept) {
  std::vector<config_change> out;
  for (std::size_t side = 0; side < 2; ++side) {
    const std::vector<std::string>& needed = kept.replicas[earlier.resource.name].at(side);
    std::set<std::string> staying(needed.begin(), needed.end());
    const config_entry* const list = own_throttle(earlier, replica_keys[side]);
    for (const std::string& item : words_of(list ? list->value.value_or("") : "", ", ")) staying.insert(item);
    std::vector<std::string> removed = added.replicas[earlier.resource.name].at(side);
    std::erase_if(removed, [&](const std::string& item) { return staying.contains(item); });
    if (removed.empty()) continue;
    out.push_back(staying.empty()
                      ? config_change{replica_keys[side], {}, config_change::operation::unset}
                      : config_change{replica_keys[side], join_list(removed, ","), config_change::operation::subtract});
  }
  return out;
}

}  // namespace

bool is_rejection(const error& failure) {
  if (failure == broker_errc::unknown_topic_or_partition) return true;
  return failure && !failure.retriable() && failure != client_errc::timed_out && failure != client_errc::closed;
}

void move_throttle::apply(std::int64_t bytes_per_second) {
  auto [brokers, replicas] = parts_to_throttle(moves_, before_);
  std::vector<config_alteration> alterations;
  // A broker that is down cannot be configured, and its replicas must still be able to move.
  for (const node& broker : admin_->describe_cluster().brokers) {
    if (brokers.erase(broker.id) == 0) continue;
    config_alteration& one = alterations.emplace_back();
    one.resource = {config_resource::kind::broker, std::to_string(broker.id)};
    for (const char* key : rate_keys) one.changes.push_back({key, std::to_string(bytes_per_second)});
  }
  for (const std::int32_t down : brokers) {
    print_warning("reassign start", "broker " + std::to_string(down) +
                                        " is not running, so it is not throttled; repeat this command when it is back");
  }
  for (const auto& [topic, lists] : replicas) {
    config_alteration& one = alterations.emplace_back();
    one.resource = {config_resource::kind::topic, topic};
    for (std::size_t side = 0; side < 2; ++side) {
      if (!lists.at(side).empty())
        one.changes.push_back({replica_keys[side], join_list(lists.at(side), ","), config_change::operation::append});
    }
  }
  std::vector<config_resource> resources;
  resources.reserve(alterations.size());
  for (const config_alteration& each : alterations) resources.push_back(each.resource);
  earlier_ = admin_->describe_configs(resources);
  const std::vector<config_result> results = admin_->alter_configs(alterations);
  for (const config_result& each : results) {
    if (is_rejection(each.failure))
      std::erase_if(earlier_, [&](const config_description& one) { return one.resource == each.resource; });
  }
  throw_failure(results);
}

void move_throttle::withdraw(const std::vector<replica_placement>& kept) {
  const auto warn = [](const std::string& what, const error& why) {
    print_warning("reassign start",
                  what + " may keep the new throttle until kafka-cli reassign unthrottle: " + why.message());
  };
  throttled_parts added = parts_to_throttle(moves_, before_);
  throttled_parts needed = parts_to_throttle(kept, before_);
  std::vector<config_alteration> alterations;
  for (const config_description& each : earlier_) {
    const bool of_broker = each.resource.type == config_resource::kind::broker;
    if (of_broker && needed.brokers.contains(std::stoi(each.resource.name))) continue;
    try {
      if (each.failure) throw error(each.failure);
      config_alteration one{each.resource, of_broker ? restored_rates(each) : restored_replicas(each, added, needed)};
      if (!one.changes.empty()) alterations.push_back(std::move(one));
    } catch (const error& unknown) {
      warn(to_string(each.resource), unknown);
    }
  }
  if (alterations.empty()) return;
  error failure;
  std::vector<config_result> results = admin_->alter_configs(alterations, false, failure);
  if (failure) return warn("the cluster", failure);
  std::erase_if(results, [](const config_result& each) { return !each.failure; });
  for (const config_result& each : results) warn(to_string(each.resource), each.failure);
  if (results.empty()) notice("removed the new throttle from the moves that did not start");
}

throttle_changes change_replication_limit(admin_session& admin, std::int64_t bytes_per_second) {
  return edit_throttles(admin, broker_resources(admin), [&](const config_resource&, const config_entry& entry) {
    return config_change{entry.name, std::to_string(bytes_per_second)};
  });
}

throttle_changes unlimit_replication(admin_session& admin) {
  std::vector<config_resource> resources = broker_resources(admin);
  for (const std::string& name : admin->list_topics(true)) resources.push_back({config_resource::kind::topic, name});
  return edit_throttles(admin, resources, unset_throttle);
}

throttle_changes unlimit_partitions(admin_session& admin, const std::vector<replica_placement>& moves) {
  std::map<std::string, std::set<std::string>> partitions;
  for (const replica_placement& each : moves)
    partitions[each.partition.topic].insert(std::to_string(each.partition.partition));
  std::vector<config_resource> topics;
  for (const std::string& name : admin->list_topics(true)) topics.push_back({config_resource::kind::topic, name});
  bool leaves_others = false;
  bool is_throttled = false;
  throttle_changes out = edit_throttles(admin, topics, [&](const config_resource& topic, const config_entry& entry) {
    auto change = without_partitions(entry, partitions[topic.name]);
    if (change ? change->what != config_change::operation::unset : !entry.value.value_or("").empty())
      leaves_others = true;
    is_throttled = is_throttled || change;
    return change;
  });
  // A user may be allowed to cancel moves, but not to read the settings of all topics.
  if (!is_throttled && !out.failed.empty()) {
    print_warning("reassign cancel", "cannot tell whether the moves had a throttle: " + out.failed.front().message());
    return {};
  }
  out.leaves_others = leaves_others || !out.failed.empty();
  if (!out.changed.empty() && !out.leaves_others)
    out.failed = edit_throttles(admin, broker_resources(admin), unset_throttle).failed;
  return out;
}

}  // namespace kafka::cli
