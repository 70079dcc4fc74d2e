// SPDX-License-Identifier: Apache-2.0
// Looks up the earliest offsets of a member's first partitions while their committed offsets are being fetched. This
// happens only with offset_reset::earliest. If the group has no committed offsets, reading starts one round trip
// earlier.
#include <algorithm>

#include "client/cluster/lookup_timestamp.hpp"
#include "client/consume/fetch_machine.hpp"

namespace kafka::client {

namespace {

/// The start of a log moves, so the result of an early ListOffsets request is used only for this long after the
/// request.
constexpr std::chrono::seconds lookup_ahead_age_max{2};

}  // namespace

void fetch_machine::look_ahead(const std::set<topic_partition>& partitions, const metadata& cluster,
                               request_id& next_id, steady_time now, std::vector<outgoing>& out) {
  if (config_.offset_reset != offset_reset::earliest) return;
  std::map<std::int32_t, std::vector<topic_partition>> by_leader;
  for (const topic_partition& where : partitions) {
    const partition_view* known = cluster.view().find(where.topic, where.partition);
    if (known && known->leader >= 0 && !cluster.view().find(where.topic)->is_of_former_cluster)
      by_leader[known->leader].push_back(where);
  }
  for (auto& [node_id, led] : by_leader) {
    protocol::list_offsets_request request = blank_lookup();
    for (const topic_partition& where : led) {
      const std::int32_t epoch = cluster.view().find(where.topic, where.partition)->leader_epoch;
      add_to_lookup(request, where, epoch, lookup_timestamp(position::oldest()));
    }
    const request_id id = next_id++;
    outgoing& sent =
        ask(purpose::lookup, node_id, std::move(request), now, config_.connection.request_timeout, id, out);
    sent.lane = lane_before_fetch(node_id);
    lookups_ahead_.push_back({id, std::move(led), cluster.view().version, now + lookup_ahead_age_max, std::nullopt});
  }
}

bool fetch_machine::keep_lookup_ahead(reply& answer) {
  const auto found = std::ranges::find(lookups_ahead_, answer.id, &lookup_ahead::id);
  if (found == lookups_ahead_.end()) return false;
  found->answer = std::move(answer);
  return true;
}

void fetch_machine::use_lookups_ahead(metadata& cluster, steady_time now) {
  for (lookup_ahead& one : std::exchange(lookups_ahead_, {})) {
    if (now >= one.valid_until || one.view != cluster.view().version) {
      if (one.answer) in_flight_.erase(one.id);
      continue;
    }
    bool is_used = false;
    for (const topic_partition& where : one.partitions) {
      const auto found = states_.find(where);
      if (found == states_.end()) continue;
      fetch_state& state = found->second.state;
      look(*found, cluster);
      const bool wants_oldest = state.now == phase::looking_up && state.wanted.what() == position::kind::oldest;
      if (!wants_oldest || state.asked_by != 0 || !found->second.seen.leader) continue;
      // From now on, the partition treats the early ListOffsets request as its own.
      state.asked_by = one.id;
      state.asked_epoch = found->second.seen.leader->leader_epoch;
      is_used = true;
    }
    if (!is_used) {
      lookups_ahead_.push_back(std::move(one));
    } else if (one.answer) {
      (void)on_reply(*one.answer, cluster, now);
    }
  }
}

}  // namespace kafka::client
