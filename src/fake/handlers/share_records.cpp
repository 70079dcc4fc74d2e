// SPDX-License-Identifier: Apache-2.0
// ShareFetch and ShareAcknowledge, 1 and 2 (KIP-932). 2 adds renewals (KIP-1222) and exact numbers of records
// (KIP-1206). Leaders do not check who is a member, or what it is assigned. A fetch is answered as soon as it has a
// record, whatever min_bytes says.
#include <algorithm>
#include <map>

#include "fake/handlers.hpp"
#include "fake/handlers/groups.hpp"
#include "fake/handlers/leader.hpp"

namespace kafka::fake {

namespace {

using protocol::share_fetch_request;
using protocol::share_fetch_response;
using session_name = share_coordinator::session_name;

constexpr std::size_t share_member_id_max = 36;

/// Kept while a fetch waits.
struct share_fetch_progress {
  std::map<share_key, refusal> acknowledged;
  std::int32_t epoch = 0;
};

partition_state* partition_at(const call& one, const share_key& key) {
  topic_state* const topic = one.state().find_topic(key.first);
  return topic ? topic->find_partition(key.second) : nullptr;
}

bool concerns_partitions(broker_errc code) noexcept {
  using enum broker_errc;
  constexpr broker_errc all[] = {not_leader_or_follower,    fenced_leader_epoch,        unknown_topic_or_partition,
                                 unknown_topic_id,          topic_authorization_failed, invalid_record_state,
                                 coordinator_not_available, kafka_storage_error,        corrupt_message};
  return std::ranges::count(all, code) > 0;
}

template <class Request>
session_name session_of(const call& one, const Request& request) {
  return {one.node(), request.group_id.value_or(""), request.member_id.value_or("")};
}

broker_errc refusal_of_session(const call& one, const session_name& name) {
  if (one.forced_error() != broker_errc::none && !concerns_partitions(one.forced_error())) return one.forced_error();
  if (one.state().shares().version() < 1) return broker_errc::unsupported_version;
  if (name.group.empty()) return broker_errc::invalid_request;
  if (!may(one, acl_operation::read, resource_type::group, name.group)) return broker_errc::group_authorization_failed;
  return name.member.empty() || name.member.size() > share_member_id_max ? broker_errc::invalid_request
                                                                         : broker_errc::none;
}

broker_errc refusal_of_share_partition(const call& one, const share_key& key) {
  if (one.forced_error() != broker_errc::none) return one.forced_error();
  const topic_state* const topic = one.state().find_topic(key.first);
  if (!topic) return broker_errc::unknown_topic_id;
  if (!may_use_topic(one, acl_operation::read, topic->name)) return broker_errc::topic_authorization_failed;
  return partition_at(one, key) ? broker_errc::none : broker_errc::unknown_topic_or_partition;
}

bool are_well_formed(const std::vector<protocol::acknowledged_range>& ranges, bool renews) {
  std::int64_t last = -1;
  for (const auto& range : ranges) {
    const auto& types = range.acknowledge_types;
    if (range.first_offset <= last || range.last_offset < range.first_offset) return false;
    if (types.size() != 1 && std::ssize(types) - 1 != range.last_offset - range.first_offset) return false;
    if (std::ranges::any_of(types, [&](std::int8_t type) { return type < 0 || type > (renews ? 4 : 3); })) return false;
    last = range.last_offset;
  }
  return true;
}

template <class Request>
std::map<share_key, refusal> apply_acknowledgements(const call& one, const Request& request, const session_name& name) {
  std::map<share_key, refusal> out;
  for (const auto& topic : request.topics) {
    for (const auto& part : topic.partitions) {
      if (part.acknowledgement_batches.empty()) continue;
      const share_key key{topic.topic_id, part.partition_index};
      refusal& result = out[key];
      result.code = are_well_formed(part.acknowledgement_batches, request.is_renew_ack)
                        ? refusal_of_share_partition(one, key)
                        : broker_errc::invalid_request;
      if (result) continue;
      share_partition* const shared = one.state().shares().find(name.group, key);
      const bool is_here = shared && shared->is_loaded() && partition_at(one, key)->leader == one.node();
      result = is_here ? shared->acknowledge(name.member, part.acknowledgement_batches, one.now())
                       : refusal{broker_errc::unknown_topic_or_partition};
    }
  }
  return out;
}

template <class Response>
void answer_partitions(call& one, const session_name& name, std::map<share_key, typename Response::partition> parts) {
  Response response;
  response.acquisition_lock_timeout_ms =
      share_settings(one.state(), name.group).number("share.record.lock.duration.ms");
  for (auto& [key, part] : parts) {
    part.partition_index = key.second;
    const bool has_moved = part.error_code == number_of(broker_errc::not_leader_or_follower) ||
                           part.error_code == number_of(broker_errc::fenced_leader_epoch);
    if (const partition_state* const partition = partition_at(one, key); partition && has_moved)
      add_leader(one, *partition, response, part);
    if (response.responses.empty() || response.responses.back().topic_id != key.first)
      response.responses.push_back({key.first});
    response.responses.back().partitions.push_back(std::move(part));
  }
  one.answer(std::move(response));
}

/// What is done once for each request: the session and the acknowledgements.
broker_errc begin_share_fetch(call& one, const share_fetch_request& request, const session_name& name) {
  if (const broker_errc code = refusal_of_session(one, name); code != broker_errc::none) return code;
  if (request.is_renew_ack &&
      (request.max_wait_ms != 0 || request.min_bytes != 0 || request.max_bytes != 0 || request.max_records != 0))
    return broker_errc::invalid_request;
  partition_set named;
  for (const auto& topic : request.topics) {
    for (const auto& part : topic.partitions) {
      if (request.share_session_epoch == 0 && !part.acknowledgement_batches.empty())
        return broker_errc::invalid_request;
      named.emplace(topic.topic_id, part.partition_index);
    }
  }
  share_coordinator& shares = one.state().shares();
  if (const broker_errc code = shares.enter(name, request.share_session_epoch, one.header().connection);
      code != broker_errc::none)
    return code;
  share_coordinator::session& session = *shares.find(name);
  session.partitions.merge(named);
  for (const auto& topic : request.forgotten_topics_data) {
    for (const std::int32_t index : topic.partitions) session.partitions.erase({topic.topic_id, index});
  }
  one.memory<share_fetch_progress>() = {apply_acknowledgements(one, request, name), session.epoch};
  return broker_errc::none;
}

/// Returns the partitions with records or errors. `has_skipped`: set if aborted records were passed.
std::map<share_key, share_fetch_response::partition> acquire_all(call& one, const share_fetch_request& request,
                                                                 const session_name& name,
                                                                 std::vector<event_id>& events, bool& has_skipped) {
  const share_coordinator::session& session = *one.state().shares().find(name);
  std::vector<share_key> keys(session.partitions.begin(), session.partitions.end());
  if (!keys.empty()) std::ranges::rotate(keys, keys.begin() + session.epoch % std::ssize(keys));
  std::map<share_key, share_fetch_response::partition> out;
  std::int64_t records = request.max_records;
  std::int64_t bytes = request.max_bytes;
  for (const share_key& key : keys) {
    share_fetch_response::partition part;
    broker_errc code = refusal_of_share_partition(one, key);
    if (code == broker_errc::none && partition_at(one, key)->leader != one.node())
      code = broker_errc::not_leader_or_follower;
    // Only the next fetch hears what has changed while this one waited.
    if (!one.resumed()) part.error_code = number_of(code);
    share_partition* const shared = one.state().shares().find(name.group, key);
    if (code == broker_errc::none && shared) {
      if (shared->acquire(request, records, bytes, one.now(), part)) has_skipped = true;
      events.push_back(partition_at(one, key)->changed);
    }
    if (part.error_code != 0 || !part.acquired_records.empty()) out.emplace(key, std::move(part));
  }
  return out;
}

}  // namespace

void handle_share_fetch(call& one) {
  const auto& request = *one.as<share_fetch_request>();
  const session_name name = session_of(one, request);
  broker_errc code = one.resumed() ? broker_errc::none : begin_share_fetch(one, request, name);
  const share_coordinator::session* const session = one.state().shares().find(name);
  if (code == broker_errc::none && !session) code = broker_errc::share_session_not_found;
  if (code != broker_errc::none) return one.answer(share_fetch_response{.error_code = number_of(code)});
  const auto& progress = one.memory<share_fetch_progress>();
  std::map<share_key, share_fetch_response::partition> parts;
  if (request.share_session_epoch == -1) {
    one.state().shares().end(name, one.now());
  } else {
    std::vector<event_id> events;
    bool has_skipped = false;
    parts = acquire_all(one, request, name, events, has_skipped);
    if (parts.empty() && !has_skipped && !session->partitions.empty() && request.max_wait_ms > 0 && !one.timed_out())
      return one.wait(
          one.resumed() ? one.wait_until() : one.now().steady + std::chrono::milliseconds(request.max_wait_ms),
          std::move(events));
    // Another request has overtaken this one. As in Kafka, what was acquired stays locked.
    if (session->epoch != progress.epoch)
      return one.answer(share_fetch_response{.error_code = number_of(broker_errc::invalid_share_session_epoch)});
  }
  for (const auto& [key, result] : progress.acknowledged) {
    parts[key].acknowledge_error_code = number_of(result.code);
    if (!result.message.empty()) parts[key].acknowledge_error_message = result.message;
  }
  answer_partitions<share_fetch_response>(one, name, std::move(parts));
}

void handle_share_acknowledge(call& one) {
  using response = protocol::share_acknowledge_response;
  const auto& request = *one.as<protocol::share_acknowledge_request>();
  const session_name name = session_of(one, request);
  broker_errc code = refusal_of_session(one, name);
  if (code == broker_errc::none && request.share_session_epoch == 0) code = broker_errc::invalid_share_session_epoch;
  if (code == broker_errc::none)
    code = one.state().shares().enter(name, request.share_session_epoch, one.header().connection);
  if (code != broker_errc::none) return one.answer(response{.error_code = number_of(code)});
  std::map<share_key, response::partition> parts;
  for (const auto& [key, result] : apply_acknowledgements(one, request, name)) result.write_to(parts[key]);
  if (request.share_session_epoch == -1) one.state().shares().end(name, one.now());
  answer_partitions<response>(one, name, std::move(parts));
}

}  // namespace kafka::fake
