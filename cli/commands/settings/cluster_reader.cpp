// SPDX-License-Identifier: Apache-2.0
#include "cli/commands/settings/cluster_reader.hpp"

#include <algorithm>
#include <iterator>

#include "cli/commands/settings/setting_values.hpp"
#include "cli/commands/topics/topics_create.hpp"

namespace kafka::cli::settings {
namespace {

/// A moving partition lists its old and new replicas. If its move has ended before the moves were listed, or has begun
/// afterwards, only the description on the other side of that list is right, and that description has fewer replicas.
void keep_fewer_replicas(topic_description& topic, const topic_description& later) {
  for (std::size_t index = 0; index < std::min(topic.partitions.size(), later.partitions.size()); ++index) {
    const std::vector<std::int32_t>& replicas = later.partitions[index].replicas;
    if (replicas.size() < topic.partitions[index].replicas.size()) topic.partitions[index].replicas = replicas;
  }
}

}  // namespace

void cluster_reader::read_topics(const std::vector<std::string>& names, const topic_failure& failed) {
  constexpr std::size_t topics_per_request = 500;
  using clock = std::chrono::steady_clock;
  std::vector<std::string> batch;
  for (const std::string& name : names) {
    batch.push_back(name);
    if (batch.size() < topics_per_request && &name != &names.back()) continue;
    const clock::time_point deadline = clock::now() + timeout_;
    std::vector<reassignment> moves;
    while (!(batch = try_topics(batch, clock::now() >= deadline, moves, failed)).empty())
      interrupted_.wait_until(clock::now() + std::chrono::milliseconds(200));
  }
}

std::vector<std::string> cluster_reader::try_topics(const std::vector<std::string>& names, bool is_last_attempt,
                                                    std::vector<reassignment>& moves, const topic_failure& failed) {
  const auto fail = [&failed](const std::string& name, const error& why) {
    if (why == client_errc::closed || why == client_errc::timed_out) throw error(why);
    failed(name, why);
  };
  std::vector<topic_description> topics = admin_->describe_topics(names);
  std::vector<config_resource> existing;
  for (std::size_t index = 0; index < names.size(); ++index) {
    if (topics.at(index).failure) {
      fail(names[index], topics[index].failure);
    } else {
      existing.push_back({config_resource::kind::topic, names[index]});
    }
  }
  if (existing.empty()) return {};

  error moves_unknown;  // not every user may ask
  std::ranges::move(admin_->list_reassignments({}, moves_unknown), std::back_inserter(moves));
  const std::vector<config_description> described = admin_->describe_configs(existing);
  const std::vector<topic_description> later = admin_->describe_topics(names);
  for (std::size_t index = 0; index < names.size(); ++index) keep_fewer_replicas(topics[index], later.at(index));
  std::vector<std::string> unsettled;
  std::size_t next = 0;
  for (const topic_description& topic : topics) {
    if (topic.failure) continue;
    const config_description& configs = described.at(next++);
    // Replicas also look uneven while a broker has not learned that a reassignment has ended.
    const bool is_doubtful = replica_counts(topic, moves).size() > 1 && read_again_.insert(topic.name).second;
    if ((is_doubtful || configs.failure == broker_errc::unknown_topic_or_partition) && !is_last_attempt) {
      unsettled.push_back(topic.name);
    } else if (configs.failure) {
      fail(topic.name, configs.failure);
    } else {
      add_topic(topic, configs, moves, !moves_unknown);
    }
  }
  return unsettled;
}

void cluster_reader::add_topic(const topic_description& topic, const config_description& configs,
                               const std::vector<reassignment>& moves, bool knows_moves) {
  new_topic counts;
  complete_like(counts, topic, {}, moves);
  topic_resource& added = state.topics[topic.name];
  added.partitions = counts.partitions;
  added.replicas = counts.replication_factor;
  for (const auto& [replicas, partitions] : replica_counts(topic, moves)) {
    // Additional replicas may belong to a reassignment that this user cannot see.
    const auto count = static_cast<int>(replicas);
    added.replica_counts[knows_moves ? count : std::min<int>(count, added.replicas)] += partitions;
  }
  for (const config_entry& each : configs.entries) {
    config_entry& inherited = inherited_[each.name];
    inherited.type = each.type;
    if (each.source == config_source::topic) {
      added.configs[each.name] = {.value = each.value.value_or(""), .is_hidden = !each.value};
    } else {
      inherited.value = each.value;
    }
  }
}

error cluster_reader::read_acls() {
  error failure;
  for (const acl_binding& each : admin_->describe_acls({}, failure)) state.acls[each] = {};
  return failure;
}

error cluster_reader::read_quotas() {
  error failure;
  for (quota_description& each : admin_->describe_quotas({}, failure))
    state.quotas[each.entity].values = std::move(each.values);
  return failure;
}

config_value_type cluster_reader::type_of(const std::string& key) const {
  const auto found = inherited_.find(key);
  return found == inherited_.end() ? config_value_type::unknown : found->second.type;
}

std::optional<std::string> cluster_reader::default_of(const std::string& key) {
  std::optional<std::string>& value = inherited_[key].value;
  if (!value) value = broker_default(broker_configuration(), key);
  return value;
}

bool cluster_reader::may_allow_everyone() {
  // Kafka lists this setting only if it is set, and hides its value. Its absence means false for Kafka's own
  // authorizers.
  const std::vector<config_entry>& broker = broker_configuration();
  if (const config_entry* entry = find_entry(broker, "allow.everyone.if.no.acl.found")) return entry->value != "false";
  const config_entry* authorizer = find_entry(broker, "authorizer.class.name");
  return !authorizer || (authorizer->value != "org.apache.kafka.metadata.authorizer.StandardAuthorizer" &&
                         authorizer->value != "kafka.security.authorizer.AclAuthorizer");
}

const std::vector<config_entry>& cluster_reader::broker_configuration() {
  if (broker_) return *broker_;
  broker_.emplace();
  const std::vector<node> brokers = admin_->describe_cluster().brokers;
  if (!brokers.empty())
    broker_->swap(
        admin_->describe_configs({{config_resource::kind::broker, std::to_string(brokers.front().id)}}).at(0).entries);
  return *broker_;
}

}  // namespace kafka::cli::settings
