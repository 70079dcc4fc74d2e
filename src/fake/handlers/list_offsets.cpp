// SPDX-License-Identifier: Apache-2.0
// ListOffsets, 1 to 11. 4 adds leader epochs. Negative timestamps stand for positions: -1 the end (with read_committed,
// the last stable offset), -2 the start, -3 (since 7) the record with the greatest timestamp (KIP-734), -4 (since 8)
// the start on local disk, -5 (since 9) the end in remote storage, -6 (since 11) the first offset that is not yet
// there. Without remote storage, the last two do not exist.
#include <set>
#include <utility>

#include "fake/cluster_state.hpp"
#include "fake/handlers.hpp"
#include "fake/handlers/access.hpp"
#include "fake/handlers/leader.hpp"
#include "protocol/messages/list_offsets.hpp"

namespace kafka::fake {

namespace {

using wanted_partition = protocol::list_offsets_request::partition;
using listed_partition = protocol::list_offsets_response::partition;

constexpr std::int8_t committed_only = 1;

namespace timestamp_code {
constexpr std::int64_t latest = -1;
constexpr std::int64_t earliest = -2;
constexpr std::int64_t max_timestamp = -3;
constexpr std::int64_t earliest_local = -4;
constexpr std::int64_t latest_tiered = -5;
constexpr std::int64_t earliest_pending_upload = -6;
}  // namespace timestamp_code

bool is_known(std::int64_t timestamp, std::int16_t version) noexcept {
  if (timestamp >= timestamp_code::earliest) return true;
  if (timestamp == timestamp_code::max_timestamp) return version >= 7;
  if (timestamp == timestamp_code::earliest_local) return version >= 8;
  if (timestamp == timestamp_code::latest_tiered) return version >= 9;
  return timestamp == timestamp_code::earliest_pending_upload && version >= 11;
}

found_offset look_up(cluster_state& state, const partition_state& partition, std::int64_t timestamp, bool committed) {
  const partition_log& log = partition.log;
  const std::int64_t limit = committed ? partition.last_stable_offset() : log.high_watermark();
  switch (timestamp) {
    case timestamp_code::latest:
      return {limit, -1, partition.leader_epoch};
    case timestamp_code::earliest:
    case timestamp_code::earliest_local:
      return {log.start_offset(), -1, log.empty() ? partition.leader_epoch : log.epoch_at(log.start_offset())};
    case timestamp_code::max_timestamp:
      return log.find_max_timestamp(limit, state.buffers()).value_or(found_offset{});
    case timestamp_code::latest_tiered:
    case timestamp_code::earliest_pending_upload:
      return {};
    default:
      return log.find_timestamp(timestamp, limit, state.buffers()).value_or(found_offset{});
  }
}

listed_partition answer_partition(call& one, const std::string& topic, const wanted_partition& wanted,
                                  bool is_duplicate, bool committed) {
  listed_partition out;
  out.partition_index = wanted.partition_index;
  const partition_state* partition = one.state().find_partition(topic, wanted.partition_index);
  broker_errc code = one.forced_error();
  if (code == broker_errc::none && is_duplicate) code = broker_errc::invalid_request;
  if (code == broker_errc::none && !is_known(wanted.timestamp, one.version())) code = broker_errc::unsupported_version;
  if (code == broker_errc::none && !may_use_topic(one, acl_operation::describe, topic)) {
    code = broker_errc::topic_authorization_failed;
  }
  if (code == broker_errc::none && !partition) code = broker_errc::unknown_topic_or_partition;
  if (code == broker_errc::none) code = check_epoch(*partition, wanted.current_leader_epoch);
  if (code == broker_errc::none && partition->leader != one.node()) code = broker_errc::not_leader_or_follower;
  if (code != broker_errc::none) {
    out.error_code = static_cast<std::int16_t>(code);
    return out;
  }
  const found_offset found = look_up(one.state(), *partition, wanted.timestamp, committed);
  out.offset = found.offset;
  out.timestamp = found.timestamp;
  if (one.version() >= 4) out.leader_epoch = found.leader_epoch;
  return out;
}

}  // namespace

void handle_list_offsets(call& one) {
  const auto& request = *one.as<protocol::list_offsets_request>();
  std::set<std::pair<std::string_view, std::int32_t>> seen;
  std::set<std::pair<std::string_view, std::int32_t>> twice;
  for (const auto& topic : request.topics) {
    for (const auto& partition : topic.partitions) {
      const std::pair key(std::string_view(topic.name), partition.partition_index);
      if (!seen.insert(key).second) twice.insert(key);
    }
  }
  std::set<std::pair<std::string_view, std::int32_t>>& unanswered = seen;
  const bool committed = request.isolation_level == committed_only;
  protocol::list_offsets_response response;
  for (const auto& topic : request.topics) {
    auto& answered = response.topics.emplace_back();
    answered.name = topic.name;
    for (const auto& partition : topic.partitions) {
      // A partition gets one answer, however often the request names it.
      const std::pair key(std::string_view(topic.name), partition.partition_index);
      if (!unanswered.erase(key)) continue;
      const bool is_duplicate = twice.contains(key);
      answered.partitions.push_back(answer_partition(one, topic.name, partition, is_duplicate, committed));
    }
  }
  one.answer(std::move(response));
}

}  // namespace kafka::fake
