// SPDX-License-Identifier: Apache-2.0
#include "client/facade/tool_admin.hpp"

#include <future>
#include <utility>

#include "client/admin/operation.hpp"
#include "protocol/codec.hpp"
#include "protocol/messages/offset_for_leader_epoch.hpp"
#include "system/thread.hpp"

namespace kafka::client {
namespace {

template <class Request>
error ask_one_broker(admin& client, std::int32_t broker, std::int16_t version, const Request& request,
                     typename Request::response& response) {
  protocol::encoded_message encoded;
  error failure = protocol::encode(request, version, encoded);
  if (failure) return failure;
  const shared_bytes body = encoded.flatten();
  const std::vector<std::byte> received =
      client.request({Request::api.key, version, {body.span().begin(), body.span().end()}, broker}, failure);
  return failure ? failure : protocol::decode(shared_bytes::copy_of(received), version, response);
}

}  // namespace

std::map<std::string, topic_description> tool_admin::describe_topics_at(admin& client, std::int32_t broker,
                                                                        std::vector<std::string> names, bool with_ids) {
  // Version 10 is the first with topic ids, and version 4 the first that can refuse to create topics.
  const std::int16_t version = with_ids ? 10 : 4;
  protocol::metadata_response response;
  const error failure = ask_one_broker(client, broker, version, metadata_of(std::move(names)), response);
  // With ZooKeeper, a broker that has just started knows neither brokers nor topics.
  if (failure || response.brokers.empty()) return {};
  return topics_in(response, "broker " + std::to_string(broker));
}

error tool_admin::ask_for_auto_creation(admin& client, const std::string& topic) {
  constexpr std::int32_t any_broker = -1;
  protocol::metadata_request request = metadata_of({topic});
  request.allow_auto_topic_creation = true;
  protocol::metadata_response response;
  return ask_one_broker(client, any_broker, 4, request, response);
}

// The current leader epoch ends where the log does.
std::vector<offset_result> tool_admin::log_ends(admin& client, const std::vector<topic_description>& topics) {
  std::map<std::int32_t, protocol::offset_for_leader_epoch_request> requests;
  for (const topic_description& topic : topics) {
    for (const partition_description& each : topic.partitions) {
      if (each.leader < 0 || each.leader_epoch < 0) continue;
      auto& asked = requests[each.leader].topics;
      if (asked.empty() || asked.back().topic != topic.name) asked.push_back({topic.name});
      asked.back().partitions.push_back({each.partition, each.leader_epoch, each.leader_epoch});
    }
  }
  std::map<std::int32_t, protocol::offset_for_leader_epoch_response> responses;
  std::map<std::int32_t, std::future<error>> failures;
  std::vector<system::thread> threads;
  for (const auto& each : requests) {
    std::packaged_task<error()> ask([&client, &each, &response = responses[each.first]] {
      return ask_one_broker(client, each.first, 2, each.second, response);
    });
    failures[each.first] = ask.get_future();
    threads.emplace_back(std::move(ask));
  }
  std::vector<offset_result> ends;
  for (const auto& [leader, request] : requests) {
    if (const error failure = failures.at(leader).get()) {
      for (const auto& topic : request.topics) {
        for (const auto& each : topic.partitions) ends.push_back({topic.topic, each.partition, -1, -1, failure});
      }
      continue;
    }
    const std::string asked = "OffsetForLeaderEpoch to broker " + std::to_string(leader);
    for (const auto& topic : responses.at(leader).topics) {
      for (const auto& each : topic.partitions) {
        const error why = each.error_code == 0 ? error() : error(static_cast<broker_errc>(each.error_code), asked);
        ends.push_back({topic.topic, each.partition, each.end_offset, -1, why});
      }
    }
  }
  return ends;
}

}  // namespace kafka::client
