// SPDX-License-Identifier: Apache-2.0
// DescribeProducers, 0 (KIP-664): the producers that a partition knows, and where their open transactions begin.
//
// DescribeTransactions, 0 (KIP-664). If a transaction contains offsets of groups, a real coordinator also lists
// partitions of __consumer_offsets. This cluster does not.
//
// ListTransactions, 0 to 2: the transactional ids that this node coordinates (KIP-664). 1 adds a filter by how long a
// transaction has been open (KIP-994), 2 a pattern that the whole id must match (KIP-1152).
#include "fake/handlers.hpp"

#include <algorithm>
#include <stdexcept>

#include "base/syntax/name_matcher.hpp"
#include "fake/cluster_state.hpp"
#include "fake/handlers/access.hpp"
#include "fake/handlers/transactions.hpp"
#include "protocol/messages/transaction_states.hpp"

namespace kafka::fake {

namespace {

using partition_with_producers = protocol::describe_producers_response::partition;

partition_with_producers state_of(call& one, const std::string& topic, std::int32_t index) {
  partition_with_producers out;
  out.partition_index = index;
  const partition_state* partition = one.state().find_partition(topic, index);
  broker_errc code = one.forced_error();
  if (code == broker_errc::none && !may_use_topic(one, acl_operation::read, topic))
    code = broker_errc::topic_authorization_failed;
  if (code == broker_errc::none && !partition) code = broker_errc::unknown_topic_or_partition;
  if (code == broker_errc::none && partition->leader != one.node()) code = broker_errc::not_leader_or_follower;
  out.error_code = static_cast<std::int16_t>(code);
  if (code != broker_errc::none) return out;
  for (const auto& known : partition->producers.all()) {
    auto& described = out.active_producers.emplace_back();
    described.producer_id = known.producer_id;
    described.producer_epoch = known.epoch;
    described.last_sequence = known.last_sequence;
    described.last_timestamp = known.last_timestamp;
    described.coordinator_epoch = known.coordinator_epoch;
    described.current_txn_start_offset = partition->transactions.first_offset(known.producer_id);
  }
  return out;
}

using described_transaction = protocol::describe_transactions_response::transaction;

described_transaction state_of(call& one, const std::string& id) {
  described_transaction out;
  out.transactional_id = id;
  const auto refuse = [&](broker_errc code) {
    out.error_code = static_cast<std::int16_t>(code);
    return out;
  };
  if (one.forced_error() != broker_errc::none) return refuse(one.forced_error());
  if (id.empty()) return refuse(broker_errc::invalid_request);
  if (is_elsewhere(one, id)) return refuse(broker_errc::not_coordinator);
  const transaction* known = one.state().transactions().find(id);
  if (!known) return refuse(broker_errc::transactional_id_not_found);
  out.transaction_state = name_of(known->phase);
  out.transaction_timeout_ms = static_cast<std::int32_t>(known->timeout.count());
  out.transaction_start_time_ms = known->started ? known->started->wall.time_since_epoch().count() : -1;
  out.producer_id = known->producer_id;
  out.producer_epoch = known->epoch;
  for (const auto& [topic, partition] : known->members.partitions) {
    if (out.topics.empty() || out.topics.back().topic != topic) out.topics.emplace_back().topic = topic;
    out.topics.back().partitions.push_back(partition);
  }
  return out;
}

using protocol::list_transactions_request;

template <class T>
bool passes(const std::vector<T>& filters, const T& value) {
  return filters.empty() || std::find(filters.begin(), filters.end(), value) != filters.end();
}

bool is_wanted(const list_transactions_request& request, const transaction& one, instant now) {
  if (!passes(request.producer_id_filters, one.producer_id)) return false;
  if (!passes(request.state_filters, std::string(name_of(one.phase)))) return false;
  if (request.duration_filter < 0) return true;
  // As in Kafka, a transaction that never began has the start time -1.
  const std::int64_t started = one.started ? one.started->wall.time_since_epoch().count() : -1;
  return now.wall.time_since_epoch().count() - started > request.duration_filter;
}

/// Throws std::runtime_error if the pattern is invalid, or too complex to match.
std::vector<protocol::list_transactions_response::transaction> listed_transactions(
    call& one, const list_transactions_request& request) {
  std::vector<protocol::list_transactions_response::transaction> out;
  const auto& text = request.transactional_id_pattern;
  const auto matches = text && !text->empty() ? std::optional(name_matcher(*text)) : std::nullopt;
  for (const auto& [id, known] : one.state().transactions().all()) {
    if (is_elsewhere(one, id) || !is_wanted(request, known, one.now())) continue;
    if (matches && !(*matches)(id)) continue;
    out.push_back({id, known.producer_id, std::string(name_of(known.phase)), {}});
  }
  return out;
}

}  // namespace

void handle_describe_producers(call& one) {
  protocol::describe_producers_response response;
  for (const auto& topic : one.as<protocol::describe_producers_request>()->topics) {
    auto& answered = response.topics.emplace_back();
    answered.name = topic.name;
    for (const std::int32_t index : topic.partition_indexes) {
      answered.partitions.push_back(state_of(one, topic.name, index));
    }
  }
  one.answer(std::move(response));
}

void handle_describe_transactions(call& one) {
  protocol::describe_transactions_response response;
  for (const auto& id : one.as<protocol::describe_transactions_request>()->transactional_ids) {
    response.transaction_states.push_back(state_of(one, id));
  }
  one.answer(std::move(response));
}

void handle_list_transactions(call& one) {
  const auto& request = *one.as<list_transactions_request>();
  protocol::list_transactions_response response;
  response.error_code = static_cast<std::int16_t>(one.forced_error());
  if (one.forced_error() != broker_errc::none) return one.answer(std::move(response));
  for (const auto& name : request.state_filters) {
    if (!is_phase_name(name)) response.unknown_state_filters.push_back(name);
  }
  try {
    response.transaction_states = listed_transactions(one, request);
  } catch (const std::runtime_error&) {
    response.error_code = static_cast<std::int16_t>(broker_errc::invalid_regular_expression);
  }
  one.answer(std::move(response));
}

}  // namespace kafka::fake
