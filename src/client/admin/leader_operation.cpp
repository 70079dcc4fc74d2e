// SPDX-License-Identifier: Apache-2.0
#include "client/admin/leader_operation.hpp"

#include <algorithm>
#include <utility>

#include "client/cluster/lookup_timestamp.hpp"
#include "protocol/leader_epochs.hpp"

namespace kafka::client {

leader_operation::leader_operation(std::vector<topic_partition> partitions)
    : admin_operation(partitions.size()), partitions_(std::move(partitions)) {
  for (std::size_t item = 0; item < partitions_.size(); ++item) {
    if (error bad = check_topic(partitions_[item])) complete(item, std::move(bad));
  }
}

std::optional<std::int32_t> leader_operation::node_of(std::size_t item) const {
  const auto found = leaders_.find(partitions_[item]);
  return found != leaders_.end() ? std::optional(found->second.node) : std::nullopt;
}

admin_operation::question leader_operation::look_up(const items& wanted) {
  std::vector<std::string> topics;
  for (const std::size_t item : wanted) topics.push_back(partitions_[item].topic);
  return {metadata_of(std::move(topics))};
}

void leader_operation::on_found(reply& answer, const items& wanted) {
  const auto* response = get_if<protocol::metadata_response>(&answer.response);
  if (!response) return;
  std::map<std::string, topic_description> topics = topics_in(*response, answer.broker);
  if (!protocol::has_reliable_epochs(answer.version)) {
    for (auto& [name, topic] : topics) {
      for (auto& partition : topic.partitions) partition.leader_epoch = -1;
    }
  }
  for (const std::size_t item : wanted) {
    const auto topic = topics.find(partitions_[item].topic);
    if (topic != topics.end()) find_leader(item, topic->second);
  }
}

void leader_operation::find_leader(std::size_t item, const topic_description& topic) {
  const topic_partition& where = partitions_[item];
  const error& why = topic.failure;
  // A new topic has no partitions for a moment, so retriable errors are retried below. The exception is
  // unknown_topic_or_partition: the call reports at once that the topic does not exist.
  if (why && (!why.retriable() || why == broker_errc::unknown_topic_or_partition)) return complete(item, why);
  const auto reported = std::lower_bound(topic.partitions.begin(), topic.partitions.end(), where.partition,
                                         [](const auto& one, std::int32_t wanted) { return one.partition < wanted; });
  if (reported == topic.partitions.end() || reported->partition != where.partition) {
    if (why) return retry(item, why);
    return complete(item, {broker_errc::unknown_topic_or_partition, "there is no partition " + to_string(where)});
  }
  if (reported->leader < 0)
    return retry(item, {broker_errc::leader_not_available, to_string(where) + " has no leader"});
  leaders_[where] = {reported->leader, reported->leader_epoch};
  go_on(item);
}

std::map<topic_partition, admin_operation::items> leader_operation::by_partition(const items& asked) const {
  std::map<topic_partition, items> out;
  for (const std::size_t item : asked) out[partitions_[item]].push_back(item);
  return out;
}

admin_operation::question leader_operation::ask(const items& asked) {
  const std::map<topic_partition, items> partitions = by_partition(asked);
  std::vector<named_partition> led;
  led.reserve(partitions.size());
  for (const auto& [where, named] : partitions) led.push_back({where, leaders_.at(where).epoch, named});
  return {ask_leader(led)};
}

protocol::list_offsets_request leader_operation::list_offsets(
    const std::vector<named_partition>& led, bool read_committed,
    const std::function<position(const items&)>& wanted) const {
  protocol::list_offsets_request request;
  request.replica_id = -1;
  request.isolation_level = read_committed ? 1 : 0;
  request.timeout_ms = timeout_ms();
  for (const auto& [where, epoch, named] : led) {
    auto& partition = last_topic(request.topics, where.topic).partitions.emplace_back();
    partition.partition_index = where.partition;
    partition.current_leader_epoch = epoch;
    partition.timestamp = lookup_timestamp(wanted(named));
  }
  return request;
}

void leader_operation::on_answer(reply& answer, const items& asked) {
  answered_ = by_partition(asked);
  take(answer);
  answered_.clear();
}

admin_operation::items leader_operation::conclude(const topic_partition& where, std::int16_t code,
                                                  const std::optional<std::string>& message,
                                                  const std::string& request) {
  const auto asked = answered_.find(where);
  if (asked == answered_.end()) return {};
  const items named = std::move(asked->second);
  answered_.erase(asked);
  const error why(static_cast<broker_errc>(code), with_message(request + " for " + to_string(where), message));
  const bool again = why && why.retriable();
  if (again) leaders_.erase(where);
  for (const std::size_t item : named) again ? retry(item, why) : complete(item, why);
  return again ? items() : named;
}

}  // namespace kafka::client
