// SPDX-License-Identifier: Apache-2.0
// Starts a partition sooner with what an offset query has found: the leader, and an open connection to it. This matters
// for applications that scan a table: they query the offsets, start a partition, and treat a short empty poll as its
// end. Nothing here sends a request or opens a connection that reading would not need anyway.
#include <algorithm>

#include "client/consume/fetch_machine.hpp"
#include "protocol/leader_epochs.hpp"

namespace kafka::client {

namespace {

/// The connection of an offset query may carry fetches for this long after its response. A gateway may have dropped a
/// connection that has been idle for longer.
constexpr auto spare_age_max = std::chrono::seconds(30);
/// abandon_fetches() gives up on a fetch only if its partitions have been read for this long. A fetch's max_wait_ms
/// grows with that time, so before then the response comes too soon for a new fetch session to gain anything.
constexpr auto abandon_after = std::chrono::milliseconds(10);
constexpr std::size_t queried_topics_max = 1000;

}  // namespace

void fetch_machine::on_query_reply(const reply& answer, steady_time now) {
  if (answer.failure || !brokers_) return;
  if (const auto* response = get_if<protocol::metadata_response>(&answer.response)) {
    if (queried_.size() >= queried_topics_max) queried_.clear();
    for (const auto& topic : response->topics) {
      const auto made = std::make_shared<queried_topic>();
      made->at = now;
      made->view.id = topic.topic_id;
      made->view.partitions.resize(topic.error_code == 0 ? topic.partitions.size() : 0);
      for (const auto& one : topic.partitions) {
        if (const auto index = static_cast<std::size_t>(one.partition_index); index < made->view.partitions.size())
          made->view.partitions[index] = {one.leader_id,
                                          protocol::has_reliable_epochs(answer.version) ? one.leader_epoch : -1};
      }
      queried_[topic.name.value_or("")] = made;
    }
  }
  const auto where = brokers_->find(answer.connection);
  if (!where || !holds<protocol::list_offsets_response>(answer.response)) return;
  // In a consumer with a group, the control connection is not used for fetches, because commits must not wait for a
  // fetch.
  if (where->lane != lane::calls && (where->lane != lane::control || !config_.group_id.empty())) return;
  source& from = sources_[where->node_id];
  from.spare = answer.connection;
  from.spare_until = now + spare_age_max;
  changed_ = changed_ || from.has_abandoned || from.others_wait;
}

void fetch_machine::use_queried_leader(entry& partition, metadata& cluster, steady_time now) {
  const auto found = queried_.find(partition.first.topic);
  const auto index = static_cast<std::size_t>(partition.first.partition);
  if (found == queried_.end() || index >= found->second->view.partitions.size() || partition.second.paused) return;
  const partition_view& leader = found->second->view.partitions[index];
  if (leader.leader < 0) return;
  brokers_->connect_early(leader.leader, lane::fetch, now, *network_);
  // The query's metadata may be from before a recreation of the topic. Only a Fetch response would show that, because
  // ListOffsets and OffsetForLeaderEpoch have no topic id. So the leader is used only if the partition's next request
  // is a Fetch.
  const fetch_state& state = partition.second.state;
  topic_state& seen = partition.second.seen;
  const bool needs_check = state.probe || (state.offset_epoch >= 0 && state.offset_epoch != leader.leader_epoch);
  if (state.now != phase::fetching || needs_check || !seen.id.is_zero()) return;
  if (!spare_lane(leader.leader, cluster, now)) return;
  seen.queried = found->second;
  seen.topic = &seen.queried->view;
  seen.leader = &leader;
  cluster.invalidate();  // still request metadata, because the cluster_view lacks the topic
}

bool fetch_machine::confirms_queried(entry& partition, std::int16_t error_code, bool by_name) {
  topic_state& seen = partition.second.seen;
  const bool is_recent = seen.queried->at + name_trust >= partition.second.state.watched_since;
  if (error_code == 0 && (!by_name || is_recent || seen.queried->view.id.is_zero())) {
    seen.id = seen.queried->view.id;
    return true;
  }
  queried_.erase(partition.first.topic);
  seen = {.id = seen.id};
  changed_ = true;
  return false;
}

std::optional<lane> fetch_machine::spare_lane(std::int32_t node_id, const metadata& cluster, steady_time now) const {
  const auto from = sources_.find(node_id);
  if (from == sources_.end() || now >= from->second.spare_until) return std::nullopt;
  const auto where = brokers_->find(from->second.spare);
  if (!where || from->second.was_throttled || brokers_->throttles(node_id, now)) return std::nullopt;
  // The connection must be idle, except for the client's own Metadata request, which, unlike an offset query, is
  // normally quick.
  const bool has_metadata = where->lane == lane::control && cluster.asked() != cluster.answered();
  if (brokers_->ready_link(node_id, where->lane).in_flight > (has_metadata ? 1U : 0U)) return std::nullopt;
  return where->lane;
}

lane fetch_machine::lane_of_fetch(std::int32_t node_id, const std::vector<entry*>& partitions, const metadata& cluster,
                                  steady_time now) {
  const auto may_have_records = [](const entry* one) {
    return !one->second.state.reported_end || one->second.state.has_backlog;
  };
  const std::optional<lane> spare = spare_lane(node_id, cluster, now);
  if (!spare || std::ranges::none_of(partitions, may_have_records)) return lane::fetch;
  const bool is_blocked =
      sources_.at(node_id).has_abandoned ||
      brokers_->acquire(node_id, lane::fetch, now, *network_) == broker_directory::state::connecting;
  return is_blocked ? *spare : lane::fetch;
}

void fetch_machine::abandon_fetches(const metadata& cluster, steady_time now) {
  for (auto& [id, sent] : in_flight_) {
    if (sent.what != purpose::fetch) continue;
    source& from = sources_.at(sent.node_id);
    // Abandoning a fetch (ignoring its response, and fetching on another connection) costs its fetch session. That pays
    // only if the broker is probably waiting for new records, a partition is waiting to be fetched from that broker,
    // and a spare connection can take the next fetch.
    const bool is_held = !from.awaits_ends && from.backlogs == 0 && now - from.arranged_at >= abandon_after;
    if (!is_held || !from.others_wait || from.has_abandoned || !spare_lane(sent.node_id, cluster, now)) continue;
    const auto needs_it = [asker = sent.asker](const entry& one) { return one.second.state.asked_by == asker; };
    if (std::ranges::any_of(states_, needs_it)) continue;
    sent.what = purpose::abandoned;
    from.session.lost();
    from.busy = false;
    from.has_abandoned = changed_ = true;
  }
}

}  // namespace kafka::client
