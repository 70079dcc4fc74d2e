// SPDX-License-Identifier: Apache-2.0
#include "client/diagnosis/internal_topics.hpp"

#include <algorithm>
#include <charconv>
#include <string_view>
#include <utility>

#include <kafka/config_admin.hpp>

namespace kafka::client {

namespace {

struct internal_topic {
  std::string_view name;
  /// The common prefix of the broker settings for this topic.
  std::string_view prefix;
  std::string_view needed_by;

  [[nodiscard]] std::string replicas_key() const { return std::string(prefix) + ".replication.factor"; }
  [[nodiscard]] std::string in_sync_key() const { return std::string(prefix) + ".min.isr"; }
};

constexpr internal_topic of_offsets{"__consumer_offsets", "offsets.topic", "groups"};
constexpr internal_topic of_transactions{"__transaction_state", "transaction.state.log", "transactions"};
constexpr internal_topic of_shares{"__share_group_state", "share.coordinator.state.topic", "share groups"};
constexpr internal_topic internal_topics[] = {of_offsets, of_transactions, of_shares};

/// 0 if the response lacks the setting.
std::size_t number_in(const protocol::describe_configs_response& response, const std::string& key) {
  std::size_t number = 0;
  for (const auto& result : response.results) {
    for (const auto& one : result.configs) {
      if (one.name == key && one.value)
        (void)std::from_chars(one.value->data(), one.value->data() + one.value->size(), number);
    }
  }
  return number;
}

bool is_missing(const protocol::describe_configs_response& response, const internal_topic& topic) {
  return std::ranges::any_of(response.results, [&topic](const auto& one) {
    return one.resource_name == topic.name &&
           static_cast<broker_errc>(one.error_code) == broker_errc::unknown_topic_or_partition;
  });
}

}  // namespace

protocol::describe_configs_request ask_about_internal_topics(const std::vector<node>& brokers) {
  protocol::describe_configs_request request;
  const auto add = [&request](config_resource::kind type, std::string name, std::vector<std::string> keys) {
    request.resources.push_back({static_cast<std::int8_t>(type), std::move(name), std::move(keys), {}});
  };
  std::vector<std::string> settings;
  for (const internal_topic& topic : internal_topics) {
    add(config_resource::kind::topic, std::string(topic.name), {"cleanup.policy"});
    settings.insert(settings.end(), {topic.replicas_key(), topic.in_sync_key()});
  }
  for (const node& each : brokers) add(config_resource::kind::broker, std::to_string(each.id), settings);
  return request;
}

missing_coordinators explain_internal_topics(const protocol::describe_configs_response& response, std::size_t brokers,
                                             bool has_share_groups, const std::string& server) {
  missing_coordinators out;
  const std::string count = std::to_string(brokers);
  for (const internal_topic& topic : internal_topics) {
    const std::size_t replicas = number_in(response, topic.replicas_key());
    if (replicas <= brokers || !is_missing(response, topic)) continue;
    if (topic.name == of_shares.name && !has_share_groups) continue;
    std::string settings = topic.replicas_key() + '=' + count;
    if (number_in(response, topic.in_sync_key()) > brokers) settings += " and " + topic.in_sync_key() + '=' + count;
    out.warnings.push_back({.step = diagnosis_step::metadata,
                            .subject = server,
                            .verdict = verdict::warning,
                            .text = std::string(topic.needed_by) + " cannot work: " + topic.replicas_key() + " is " +
                                    std::to_string(replicas) + ", but the cluster has " + count +
                                    (brokers == 1 ? " broker" : " brokers"),
                            .mend = "start more brokers, or restart each with " + settings});
    out.of_groups = out.of_groups || topic.name == of_offsets.name;
  }
  return out;
}

}  // namespace kafka::client
