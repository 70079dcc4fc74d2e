// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/admin/leaders.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "protocol/leader_epochs.hpp"

namespace kafka::rdkafka {

namespace {

void remember_leaders(const protocol::metadata_response& response, std::int16_t version, known_leaders& known) {
  for (const auto& topic : response.topics) {
    known_leaders::by_partition leaders;
    for (const auto& one : topic.partitions) {
      if (one.leader_id < 0) continue;
      leaders[one.partition_index] = {one.leader_id, protocol::has_reliable_epochs(version) ? one.leader_epoch : -1};
    }
    const std::string name = topic.name.value_or("");
    leaders.empty() ? known.forget(name) : known.set(name, std::move(leaders), std::chrono::steady_clock::now());
  }
}

}  // namespace

std::shared_ptr<const leader_lookup> leader_lookup::of(client::admin_operation& call,
                                                       std::vector<topic_partition> partitions, known_leaders* known) {
  auto out = std::make_shared<leader_lookup>();
  for (topic_partition& one : partitions) {
    if (client::check_topic(one)) {
      out->failures_[one] = RD_KAFKA_RESP_ERR_TOPIC_EXCEPTION;  // the call does not ask for it
    } else {
      out->open_.push_back(std::move(one));
    }
  }
  call.inspect_with([out, known](client::reply& answer) {
    auto* const response = get_if<protocol::metadata_response>(&answer.response);
    if (response && known) remember_leaders(*response, answer.version, *known);
    if (response && !out->is_complete()) out->take(*response);
  });
  return out;
}

rd_kafka_resp_err_t leader_lookup::failure_of(const topic_partition& where) const {
  const auto found = failures_.find(where);
  return found == failures_.end() ? RD_KAFKA_RESP_ERR_NO_ERROR : found->second;
}

void leader_lookup::take(protocol::metadata_response& response) {
  const auto topics = client::topics_in(response, "the cluster");
  std::erase_if(open_, [&](const topic_partition& where) {
    const auto topic = topics.find(where.topic);
    if (topic == topics.end()) return false;
    const auto& [name, described] = *topic;
    const auto one =
        std::ranges::lower_bound(described.partitions, where.partition, {}, &partition_description::partition);
    const bool exists = one != described.partitions.end() && one->partition == where.partition;
    if (const error& why = described.failure; why && !exists) {
      if (why.retriable() && why != broker_errc::unknown_topic_or_partition) return false;  // it is being created
      failures_[where] = code_of(why);
    } else if (!exists) {
      failures_[where] = RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION;
    } else if (one->leader < 0) {
      failures_[where] = RD_KAFKA_RESP_ERR_LEADER_NOT_AVAILABLE;
    } else {
      found_some_ = true;
    }
    return true;
  });
  // The call would wait for their leaders, but gives up partitions that do not exist.
  for (auto& topic : response.topics) {
    decltype(topic.partitions) kept;
    for (auto& one : topic.partitions) {
      if (!failures_.contains({topic.name.value_or(""), one.partition_index})) kept.push_back(std::move(one));
    }
    topic.partitions = std::move(kept);
  }
}

}  // namespace kafka::rdkafka
