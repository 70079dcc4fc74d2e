// SPDX-License-Identifier: Apache-2.0
// InitProducerId, 0 to 5. Without a transactional id, each request gets a new producer id with epoch 0, whatever id it
// names. With one, the coordinator keeps the id and raises the epoch. Since 3, a producer may name its id and epoch
// (KIP-360); an outdated producer is fenced, with the error PRODUCER_FENCED since 4. An ongoing transaction is aborted
// first, and the client must retry.
//
// AddPartitionsToTxn, 0 to 5. Up to 3, a client adds partitions to one transaction. 4 and 5 carry many transactions,
// which brokers add or verify. A cluster without an authorizer accepts them from every client. 2 adds the error
// PRODUCER_FENCED, 5 TRANSACTION_ABORTABLE (KIP-890).
// - If one partition is refused, for example because it does not exist, nothing is added. The others then get
//   OPERATION_NOT_ATTEMPTED.
//
// AddOffsetsToTxn, 0 to 4: adds a group's offsets to the transaction. 2 adds the error PRODUCER_FENCED, 4
// TRANSACTION_ABORTABLE (KIP-890).
//
// TxnOffsetCommit, 0 to 6: offsets of a group that take effect when the transaction is committed. 3 adds the member and
// its generation, so that a member that lost its partitions is refused (KIP-447). Up to 4, the client must send
// AddOffsetsToTxn first. Since 5, the group's coordinator itself adds the offsets to the transaction (KIP-890). 6 names
// topics by id, and has the same errors about members as OffsetCommit (KIP-1319).
//
// EndTxn, 0 to 5. 2 adds the error PRODUCER_FENCED, 4 TRANSACTION_ABORTABLE. Since 5, the response gives the producer
// the next epoch, or a new id if the epochs are used up (KIP-890).
//
// WriteTxnMarkers, 1 and 2: an administrator ends a transaction that no coordinator knows (KIP-664). The coordinators
// of this cluster write their markers themselves.
#include "fake/handlers.hpp"

#include <algorithm>

#include "fake/cluster_state.hpp"
#include "fake/handlers/access.hpp"
#include "fake/handlers/groups.hpp"
#include "fake/handlers/offsets.hpp"
#include "fake/handlers/transactions.hpp"
#include "protocol/messages/transactions.hpp"

namespace kafka::fake {

namespace {

constexpr std::int16_t init_fenced_since = 4;

producer_identity init_transactional(call& one, const protocol::init_producer_id_request& request) {
  const std::string& id = *request.transactional_id;
  if (!id.empty() && is_elsewhere(one, id)) return {.code = broker_errc::not_coordinator};
  std::optional<producer_identity> expected;
  if (request.producer_id >= 0) expected = {broker_errc::none, request.producer_id, request.producer_epoch};
  const std::chrono::milliseconds timeout(request.transaction_timeout_ms);
  producer_identity out = one.state().transactions().init_producer(id, timeout, expected, one.now());
  out.code = fenced_as_known_to(out.code, one.version(), init_fenced_since);
  return out;
}

bool may_be_idempotent(const call& one) {
  return may(one, acl_operation::idempotent_write, resource_type::cluster, whole_cluster) ||
         (one.state().versions().lets_writers_be_idempotent() &&
          one.state().access().allows_any(one.client().principal(), resource_type::topic, acl_operation::write));
}

producer_identity init(call& one, const protocol::init_producer_id_request& request) {
  if (one.forced_error() != broker_errc::none) return {.code = one.forced_error()};
  if ((request.producer_id < 0) != (request.producer_epoch < 0)) return {.code = broker_errc::invalid_request};
  if (request.transactional_id && !may_use_transactions(one, acl_operation::write, *request.transactional_id)) {
    return {.code = broker_errc::transactional_id_authorization_failed};
  }
  if (!request.transactional_id && !may_be_idempotent(one)) return {.code = broker_errc::cluster_authorization_failed};
  if (request.transactional_id) return init_transactional(one, request);
  if (const auto chosen = one.state().take_chosen_producer()) return *chosen;
  return {broker_errc::none, one.state().next_producer_id(), 0};
}

using protocol::add_partitions_to_txn_request;
using wanted_topics = std::vector<add_partitions_to_txn_request::topic>;
using answered_topics = std::vector<protocol::add_partitions_to_txn_response::topic>;

constexpr std::int16_t fenced_since = 2;
constexpr std::int16_t many_since = 4;
constexpr std::int16_t adding_abortable_since = 5;

/// Identifies a transaction and its producer.
struct owner {
  const std::string& transactional_id;
  std::int64_t producer_id;
  std::int16_t epoch;
  bool verify_only;
};

/// Answers each partition with the result of `code_of(topic, partition)`.
template <class CodeOf>
answered_topics answer_each(const wanted_topics& topics, CodeOf&& code_of) {
  answered_topics out;
  for (const auto& topic : topics) {
    auto& answered = out.emplace_back();
    answered.name = topic.name;
    for (const std::int32_t partition : topic.partitions) {
      answered.results_by_partition.push_back(
          {partition, static_cast<std::int16_t>(code_of(topic.name, partition)), {}});
    }
  }
  return out;
}

broker_errc verify_one(call& one, const owner& who, const std::string& topic, std::int32_t partition) {
  const broker_errc code = one.state().transactions().verify(who.transactional_id, who.producer_id, who.epoch,
                                                             {.partitions = {{topic, partition}}});
  const bool unknown_error = code == broker_errc::transaction_abortable && one.version() < adding_abortable_since;
  return unknown_error ? broker_errc::invalid_txn_state : code;
}

answered_topics answer_transaction(call& one, const owner& who, const wanted_topics& topics) {
  cluster_state& state = one.state();
  const auto all_the_same = [&](broker_errc code) { return answer_each(topics, [&](auto&, auto) { return code; }); };
  if (one.forced_error() != broker_errc::none) return all_the_same(one.forced_error());
  // Only brokers send many transactions, and they need no permission for each of them.
  const bool is_broker = one.version() >= many_since;
  if (is_broker && !may(one, acl_operation::cluster_action, resource_type::cluster, whole_cluster)) {
    return all_the_same(broker_errc::cluster_authorization_failed);
  }
  if (!is_broker && !may_use_transactions(one, acl_operation::write, who.transactional_id)) {
    return all_the_same(broker_errc::transactional_id_authorization_failed);
  }
  const auto refusal_of = [&](const std::string& topic, std::int32_t partition) {
    if (!is_broker && !may_use_topic(one, acl_operation::write, topic)) return broker_errc::topic_authorization_failed;
    return state.find_partition(topic, partition) ? broker_errc::none : broker_errc::unknown_topic_or_partition;
  };
  transaction_members added;
  bool all_are_right = true;
  for (const auto& topic : topics) {
    for (const std::int32_t partition : topic.partitions) {
      all_are_right = all_are_right && refusal_of(topic.name, partition) == broker_errc::none;
      added.partitions.emplace(topic.name, partition);
    }
  }
  if (!all_are_right) {
    return answer_each(topics, [&](const std::string& topic, std::int32_t partition) {
      const broker_errc code = refusal_of(topic, partition);
      return code == broker_errc::none ? broker_errc::operation_not_attempted : code;
    });
  }
  if (who.transactional_id.empty()) return all_the_same(broker_errc::invalid_request);
  if (is_elsewhere(one, who.transactional_id)) return all_the_same(broker_errc::not_coordinator);
  if (who.verify_only) {
    return answer_each(topics, [&](const std::string& topic, std::int32_t partition) {
      return verify_one(one, who, topic, partition);
    });
  }
  const broker_errc code = state.transactions().add(who.transactional_id, who.producer_id, who.epoch, added, one.now());
  return all_the_same(fenced_as_known_to(code, one.version(), fenced_since));
}

broker_errc add(call& one, const protocol::add_offsets_to_txn_request& request) {
  if (one.forced_error() != broker_errc::none) return one.forced_error();
  if (!may_use_transactions(one, acl_operation::write, request.transactional_id)) {
    return broker_errc::transactional_id_authorization_failed;
  }
  if (!may(one, acl_operation::read, resource_type::group, request.group_id)) {
    return broker_errc::group_authorization_failed;
  }
  if (request.transactional_id.empty()) return broker_errc::invalid_request;
  if (is_elsewhere(one, request.transactional_id)) return broker_errc::not_coordinator;
  const broker_errc code = one.state().transactions().add(
      request.transactional_id, request.producer_id, request.producer_epoch, {.groups = {request.group_id}}, one.now());
  return fenced_as_known_to(code, one.version(), fenced_since);
}

using protocol::txn_offset_commit_request;

constexpr std::int16_t commit_abortable_since = 4;
constexpr std::int16_t commit_adds_since = 5;
constexpr std::int16_t commits_by_id_since = 6;

transaction_check check_of_commit(const call& one) {
  if (!one.state().versions().verifies_transactions()) return transaction_check::none;
  if (one.version() >= commit_adds_since) return transaction_check::adds;
  return one.version() >= commit_abortable_since ? transaction_check::abortable : transaction_check::plain;
}

/// Whether the member may store offsets of its group.
broker_errc refusal_of_member(call& one, const txn_offset_commit_request& request) {
  group_coordinator& groups = one.state().groups();
  const broker_errc code = groups.commit_in_transaction(
      request.group_id, {request.generation_id, request.member_id, &request.group_instance_id},
      partitions_of(one.state(), request, one.version() >= commits_by_id_since), one.now());
  if (one.version() < commits_by_id_since || code != broker_errc::illegal_generation) return code;
  if (!groups.exists(request.group_id)) return broker_errc::group_id_not_found;
  return groups.find_consumer(request.group_id) ? broker_errc::stale_member_epoch : code;
}

/// Why the client may not send this request.
broker_errc refusal_of_client(const call& one, const txn_offset_commit_request& request) {
  if (one.forced_error() != broker_errc::none) return one.forced_error();
  if (!may_use_transactions(one, acl_operation::write, request.transactional_id))
    return broker_errc::transactional_id_authorization_failed;
  return refusal_of_consumer_group(one, request.group_id);
}

/// The coordinator's error for the whole request. The coordinator is asked only if one of the topics exists.
broker_errc refusal_of_coordinator(call& one, const txn_offset_commit_request& request) {
  cluster_state& state = one.state();
  if (request.group_id.empty()) return broker_errc::invalid_group_id;
  const broker_errc code = ask_coordinator(state, check_of_commit(one), request.transactional_id, request.producer_id,
                                           request.producer_epoch, {.groups = {request.group_id}}, one.now());
  return code == broker_errc::none ? refusal_of_member(one, request) : code;
}

constexpr std::int16_t bumps_since = 5;

producer_identity end(call& one, const protocol::end_txn_request& request) {
  if (one.forced_error() != broker_errc::none) return {.code = one.forced_error()};
  if (!may_use_transactions(one, acl_operation::write, request.transactional_id)) {
    return {.code = broker_errc::transactional_id_authorization_failed};
  }
  if (request.transactional_id.empty()) return {.code = broker_errc::invalid_request};
  if (is_elsewhere(one, request.transactional_id)) return {.code = broker_errc::not_coordinator};
  producer_identity out =
      one.state().transactions().end(request.transactional_id, request.producer_id, request.producer_epoch,
                                     request.committed, one.version() >= bumps_since, one.now());
  out.code = fenced_as_known_to(out.code, one.version(), fenced_since);
  return out;
}

using wanted_marker = protocol::write_txn_markers_request::marker;

broker_errc write_marker(call& one, const wanted_marker& marker, const std::string& name, std::int32_t index) {
  if (one.forced_error() != broker_errc::none) return one.forced_error();
  topic_state* topic = one.state().find_topic(std::string_view(name));
  partition_state* partition = topic ? topic->find_partition(index) : nullptr;
  if (!partition) return broker_errc::unknown_topic_or_partition;
  if (partition->leader != one.node()) return broker_errc::not_leader_or_follower;
  if (marker.producer_epoch < partition->producers.epoch_of(marker.producer_id))
    return broker_errc::invalid_producer_epoch;
  one.state().append_marker(*topic, *partition, {marker.producer_id, marker.producer_epoch, -1},
                            marker.transaction_result, one.now());
  return broker_errc::none;
}

}  // namespace

void handle_init_producer_id(call& one) {
  const producer_identity made = init(one, *one.as<protocol::init_producer_id_request>());
  protocol::init_producer_id_response response;
  response.error_code = static_cast<std::int16_t>(made.code);
  response.producer_id = made.producer_id;
  response.producer_epoch = made.epoch;
  one.answer(std::move(response));
}

void handle_add_partitions_to_txn(call& one) {
  const auto& request = *one.as<add_partitions_to_txn_request>();
  protocol::add_partitions_to_txn_response response;
  if (one.version() < many_since) {
    const owner who{request.v3_and_below_transactional_id, request.v3_and_below_producer_id,
                    request.v3_and_below_producer_epoch, false};
    response.results_by_topic_v3_and_below = answer_transaction(one, who, request.v3_and_below_topics);
    return one.answer(std::move(response));
  }
  response.error_code = static_cast<std::int16_t>(one.forced_error());
  for (const auto& wanted : request.transactions) {
    const owner who{wanted.transactional_id, wanted.producer_id, wanted.producer_epoch, wanted.verify_only};
    auto& answered = response.results_by_transaction.emplace_back();
    answered.transactional_id = wanted.transactional_id;
    answered.topic_results = answer_transaction(one, who, wanted.topics);
  }
  one.answer(std::move(response));
}

void handle_add_offsets_to_txn(call& one) {
  protocol::add_offsets_to_txn_response response;
  response.error_code = static_cast<std::int16_t>(add(one, *one.as<protocol::add_offsets_to_txn_request>()));
  one.answer(std::move(response));
}

void handle_txn_offset_commit(call& one) {
  const auto& request = *one.as<txn_offset_commit_request>();
  cluster_state& state = one.state();
  const bool by_id = one.version() >= commits_by_id_since;
  const auto find = [&](const auto& topic) {
    return by_id ? state.find_topic(topic.topic_id) : state.find_topic(std::string_view(topic.name));
  };
  broker_errc refused = refusal_of_client(one, request);
  const bool is_access = refused != broker_errc::none;
  if (!is_access && std::any_of(request.topics.begin(), request.topics.end(), find)) {
    refused = refusal_of_coordinator(one, request);
  }
  protocol::txn_offset_commit_response response;
  for (const auto& topic : request.topics) {
    topic_state* known = find(topic);
    auto& answered = response.topics.emplace_back();
    answered.name = topic.name;
    answered.topic_id = topic.topic_id;
    for (const auto& wanted : topic.partitions) {
      broker_errc code = refused;
      if (!is_access && !(known && known->find_partition(wanted.partition_index))) {
        code = by_id && !known ? broker_errc::unknown_topic_id : broker_errc::unknown_topic_or_partition;
      }
      const std::string& name = known ? known->name : topic.name;
      if (!is_access && !name.empty() && !may_use_topic(one, acl_operation::read, name))
        code = broker_errc::topic_authorization_failed;
      if (code == broker_errc::none &&
          is_too_large(wanted.committed_metadata, state.settings().offset_metadata_bytes_max)) {
        code = broker_errc::offset_metadata_too_large;
      }
      if (code == broker_errc::none) {
        code = state.offsets().stage(
            request.group_id, request.producer_id, request.producer_epoch, {known->name, wanted.partition_index},
            {wanted.committed_offset, wanted.committed_leader_epoch, wanted.committed_metadata});
      }
      answered.partitions.push_back({wanted.partition_index, static_cast<std::int16_t>(code), {}});
    }
  }
  one.answer(std::move(response));
}

void handle_end_txn(call& one) {
  const producer_identity next = end(one, *one.as<protocol::end_txn_request>());
  protocol::end_txn_response response;
  response.error_code = static_cast<std::int16_t>(next.code);
  response.producer_id = next.producer_id;
  response.producer_epoch = next.epoch;
  one.answer(std::move(response));
}

void handle_write_txn_markers(call& one) {
  protocol::write_txn_markers_response response;
  const bool is_allowed = may(one, acl_operation::cluster_action, resource_type::cluster, whole_cluster) ||
                          may(one, acl_operation::alter, resource_type::cluster, whole_cluster);
  for (const wanted_marker& marker : one.as<protocol::write_txn_markers_request>()->markers) {
    auto& answered = response.markers.emplace_back();
    answered.producer_id = marker.producer_id;
    for (const auto& wanted : marker.topics) {
      auto& topic = answered.topics.emplace_back();
      topic.name = wanted.name;
      for (const std::int32_t index : wanted.partition_indexes) {
        const broker_errc code =
            is_allowed ? write_marker(one, marker, wanted.name, index) : broker_errc::cluster_authorization_failed;
        topic.partitions.push_back({index, static_cast<std::int16_t>(code), {}});
      }
    }
  }
  one.answer(std::move(response));
}

}  // namespace kafka::fake
