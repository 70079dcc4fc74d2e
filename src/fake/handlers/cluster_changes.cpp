// SPDX-License-Identifier: Apache-2.0
// ElectLeaders, 0 to 2 (KIP-460).
//
// UpdateFeatures, 0 to 2 (KIP-584). One refused feature keeps all of them as they are.
#include "fake/handlers.hpp"

#include <algorithm>

#include "fake/cluster_state.hpp"
#include "fake/handlers/access.hpp"
#include "protocol/messages/cluster_changes.hpp"

namespace kafka::fake {

namespace {

constexpr std::int8_t of_preferred = 0;

refusal elect(cluster_state& state, const std::string& topic, std::int32_t index, std::int8_t type) {
  if (!state.find_topic(std::string_view(topic)))
    return {broker_errc::unknown_topic_or_partition, "No such topic as " + topic};
  partition_state* partition = state.find_partition(topic, index);
  if (!partition) {
    return {broker_errc::unknown_topic_or_partition, "No such partition as " + topic + "-" + std::to_string(index)};
  }
  const std::int32_t preferred = partition->replicas.front();
  if (type == of_preferred ? partition->leader == preferred : partition->leader >= 0)
    return {broker_errc::election_not_needed, "Leader election not needed for topic partition."};
  if (type == of_preferred) {
    if (!state.is_running(preferred) || !partition->is_in_sync(preferred))
      return {broker_errc::preferred_leader_not_available, {}};
    state.set_leader(*partition, preferred);
    return {};
  }
  for (const std::int32_t replica : partition->replicas) {
    if (!state.is_running(replica)) continue;
    state.elect_uncleanly(*partition, replica, partition->end_at(replica));
    return {};
  }
  return {broker_errc::eligible_leaders_not_available, {}};
}

using update = protocol::update_features_request::feature_update_key;

constexpr std::int8_t upgrade = 1;
constexpr std::int8_t unsafe_downgrade = 3;

std::string check_level(const call& one, const update& wanted) {
  const auto& known = one.state().versions().features;
  const auto found =
      std::find_if(known.begin(), known.end(), [&](const broker_feature& each) { return each.name == wanted.feature; });
  const std::int16_t level = wanted.max_version_level;
  const bool may_fall = one.version() == 0 ? wanted.allow_downgrade : wanted.upgrade_type != upgrade;
  if (wanted.upgrade_type < upgrade || wanted.upgrade_type > unsafe_downgrade)
    return "The controller does not support the given upgrade type.";
  if (level < 0) return "A feature version cannot be less than 0.";
  if (found == known.end()) {
    return "Local controller " + std::to_string(one.state().controller()) + " does not support this feature.";
  }
  if (level != 0 && (level < found->supported_min || level > found->supported_max)) {
    return "Local controller " + std::to_string(one.state().controller()) + " only supports versions " +
           std::to_string(found->supported_min) + "-" + std::to_string(found->supported_max);
  }
  if (level < found->finalized && !may_fall) {
    return "Can't downgrade the version of this feature without setting the upgrade type to either safe or unsafe "
           "downgrade.";
  }
  if (level > found->finalized && may_fall) return "Can't downgrade to a newer version.";
  return "";
}

}  // namespace

void handle_elect_leaders(call& one) {
  const auto& request = *one.as<protocol::elect_leaders_request>();
  protocol::elect_leaders_response response;
  const broker_errc refused = refusal_of_cluster(one, acl_operation::alter);
  response.error_code = static_cast<std::int16_t>(refused);
  if (refused != broker_errc::none) return one.answer(std::move(response));
  const auto add = [&](auto& topic, std::int32_t index, bool only_needed) {
    const refusal failed = elect(one.state(), topic.topic, index, request.election_type);
    if (only_needed && failed.code == broker_errc::election_not_needed) return;
    auto& out = topic.partition_result.emplace_back();
    out.partition_id = index;
    out.error_message.reset();
    failed.write_to(out);
  };
  if (request.topic_partitions) {
    for (const auto& wanted : *request.topic_partitions) {
      auto& topic = response.replica_election_results.emplace_back();
      topic.topic = wanted.topic;
      for (const std::int32_t index : wanted.partitions) add(topic, index, false);
    }
  } else {
    for (const auto& [name, known] : one.state().topics()) {
      auto& topic = response.replica_election_results.emplace_back();
      topic.topic = name;
      for (const partition_state& partition : known.partitions) add(topic, partition.index, true);
    }
  }
  one.answer(std::move(response));
}

void handle_update_features(call& one) {
  const auto& request = *one.as<protocol::update_features_request>();
  protocol::update_features_response response;
  response.error_message.reset();
  const broker_errc refused = refusal_of_cluster(one, acl_operation::alter);
  if (refused != broker_errc::none) {
    response.error_code = static_cast<std::int16_t>(refused);
    return one.answer(std::move(response));
  }
  for (const update& wanted : request.feature_updates) {
    const std::string why = check_level(one, wanted);
    if (why.empty()) continue;
    response.error_code = static_cast<std::int16_t>(broker_errc::invalid_update_version);
    response.error_message = "The update failed for all features since the following feature had an error: " +
                             ("Invalid update version " + std::to_string(wanted.max_version_level)) + " for feature " +
                             wanted.feature + ". " + why;
    return one.answer(std::move(response));
  }
  for (const update& wanted : request.feature_updates) {
    if (!request.validate_only) one.state().set_feature(wanted.feature, wanted.max_version_level);
    response.results.push_back({wanted.feature, 0, "NONE", {}});  // as brokers spell it
  }
  one.answer(std::move(response));
}

}  // namespace kafka::fake
