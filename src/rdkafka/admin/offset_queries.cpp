// SPDX-License-Identifier: Apache-2.0
// The calls that ask leaders for offsets, and wait for the result.
#include <chrono>
#include <utility>
#include <vector>

#include <kafka/admin.hpp>

#include "client/admin/leader_operation.hpp"
#include "rdkafka/admin/leaders.hpp"
#include "rdkafka/base/partitions.hpp"
#include "rdkafka/cluster/cluster_client.hpp"
#include "rdkafka/consume/consumer_role.hpp"

using namespace kafka::rdkafka;

namespace {

struct found_offsets {
  /// Of the whole call. A partition without a leader is no such error, unless all are.
  rd_kafka_resp_err_t code = RD_KAFKA_RESP_ERR_NO_ERROR;
  std::vector<kafka::offset_result> results;
  /// Null if the client is being destroyed.
  std::shared_ptr<const leader_lookup> leaders;
};

using offsets_call = kafka::client::admin_call<std::vector<kafka::offset_result>>;

/// The connections of administration would add one per leader to those of a consumer, and would be of no use for its
/// first fetch. Without a group, only a client with a handle of the topic can read it. Others, such as lag monitors,
/// share the connections of their admin calls.
kafka::error ask_leaders(rd_kafka_t& client, const std::string& topic, offsets_call call, int timeout_ms,
                         std::vector<kafka::offset_result>& out) {
  consumer_role* const consumer = consumer_of(client);
  const bool may_read = consumer && (consumer->has_group() || client.topics->find(topic));
  if (!may_read || !consumer->can_query()) return ask(client, std::move(call), timeout_ms, out);
  const kafka::client::completed_call over = consumer->query(std::move(call.operation), timeout_ms);
  out = offsets_call::take(over.result);
  return over.failure;
}

found_offsets find_offsets(rd_kafka_t& client, const std::vector<kafka::assignment>& queries, int timeout_ms) {
  const auto waiting = cluster_client::of(client).keep_alive();
  const bool reads_committed = client.conf->texts.get("isolation.level") == "read_committed";
  auto call = kafka::client::admin_calls::list_offsets(queries, reads_committed);
  std::vector<kafka::topic_partition> partitions;
  partitions.reserve(queries.size());
  for (const kafka::assignment& one : queries) partitions.push_back({one.topic, one.partition});
  known_leaders& known = cluster_client::of(client).leaders();
  const std::chrono::milliseconds age_max(client.conf->texts.number("metadata.max.age.ms"));
  const kafka::steady_time now = std::chrono::steady_clock::now();
  for (const kafka::topic_partition& where : partitions) {
    if (const auto leader = known.find(where, now, age_max))
      static_cast<kafka::client::leader_operation&>(*call.operation).assume_leader(where, leader->node, leader->epoch);
  }
  found_offsets out;
  out.leaders = leader_lookup::of(*call.operation, std::move(partitions), &known);
  kafka::error why = ask_leaders(client, queries.front().topic, std::move(call), timeout_ms, out.results);
  if (why == kafka::client_errc::closed) {  // the operation may still be changing `leaders`
    out.code = code_of(why);
    out.leaders = nullptr;
    return out;
  }
  for (const kafka::offset_result& one : out.results) {
    if (!why && out.leaders->failure_of({one.topic, one.partition}) == RD_KAFKA_RESP_ERR_NO_ERROR) why = one.failure;
  }
  if (why) {  // a former leader may never respond
    for (const kafka::assignment& one : queries) known.forget(one.topic);
  }
  out.code = out.leaders->found_none() ? RD_KAFKA_RESP_ERR__UNKNOWN_PARTITION : code_of(why);
  if (out.code == RD_KAFKA_RESP_ERR__TIMED_OUT && !brokers_of(client).has_connection())
    out.code = RD_KAFKA_RESP_ERR__ALL_BROKERS_DOWN;
  return out;
}

}  // namespace

rd_kafka_resp_err_t rd_kafka_query_watermark_offsets(rd_kafka_t* client, const char* topic, int32_t partition,
                                                     int64_t* low, int64_t* high, int timeout_ms) {
  const found_offsets found = find_offsets(
      *client, {{topic, partition, kafka::position::oldest()}, {topic, partition, kafka::position::newest()}},
      timeout_ms);
  if (found.code != RD_KAFKA_RESP_ERR_NO_ERROR) return found.code;
  *low = found.results[0].offset;
  *high = found.results[1].offset;
  return RD_KAFKA_RESP_ERR_NO_ERROR;
}

rd_kafka_resp_err_t rd_kafka_offsets_for_times(rd_kafka_t* client, rd_kafka_topic_partition_list_t* offsets,
                                               int timeout_ms) {
  if (entries_of(offsets).empty()) return RD_KAFKA_RESP_ERR__INVALID_ARG;
  std::vector<kafka::assignment> queries;
  for (const rd_kafka_topic_partition_t& one : entries_of(offsets))
    queries.push_back({one.topic, one.partition, kafka::position::since(one.offset)});
  const found_offsets found = find_offsets(*client, queries, timeout_ms);
  if (!found.leaders) return found.code;
  for (std::size_t index = 0; index < queries.size(); ++index) {
    rd_kafka_topic_partition_t& to = offsets->elems[index];
    to.err = found.leaders->failure_of(partition_of(to));
    if (to.err != RD_KAFKA_RESP_ERR_NO_ERROR || found.code != RD_KAFKA_RESP_ERR_NO_ERROR) continue;
    const kafka::offset_result& one = found.results[index];
    to.offset = one.offset < 0 ? RD_KAFKA_OFFSET_END : one.offset;
    rd_kafka_topic_partition_set_leader_epoch(&to, one.leader_epoch);
  }
  return found.code;
}
