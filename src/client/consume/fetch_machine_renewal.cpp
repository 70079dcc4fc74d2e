// SPDX-License-Identifier: Apache-2.0
// The fast path after most fetch responses: sends the same fetch again, with new positions for the partitions in the
// response. Its cost depends on the number of those partitions, and not on how many partitions are read.
#include <algorithm>

#include "client/consume/fetch_machine.hpp"

namespace kafka::client {

bool fetch_machine::can_renew(const answered_fetch& last, const metadata& cluster, steady_time now) const {
  const auto found = sources_.find(last.node_id);
  if (found == sources_.end()) return false;
  const source& from = found->second;
  // The last choice of partitions holds only while nothing that decided it has changed. Otherwise the fetch could miss
  // a seek or a new leader, or leave out a partition that is waiting for this broker. An incremental request also needs
  // an open fetch session.
  const bool is_same = from.arrangement == arrangement_ && from.view == cluster.view().version && !from.others_wait &&
                       !from.awaits_ends && now < from.chosen_until && from.session.is_open() &&
                       from.sent_last_epoch == from.knows_last_epochs();
  if (!is_same) return false;
  // step() must plan a partition that needs more than a new offset, such as a backoff, new metadata, a check for
  // truncation after a leader change, or another broker.
  return std::all_of(from.named.begin(), from.named.end(), [&](const entry* partition) {
    const fetch_state& state = partition->second.state;
    const partition_view& leader = *partition->second.seen.leader;
    const bool reads_on = state.now == phase::fetching && !state.deferred && state.reported_end &&
                          state.retry_at <= now && state.waits_for_metadata_after == 0;
    const bool has_same_leader = state.offset_epoch < 0 || leader.leader_epoch <= state.checked_epoch;
    const std::int32_t source_now = state.preferred >= 0 ? state.preferred : leader.leader;
    return reads_on && has_same_leader && source_now == last.node_id;
  });
}

bool fetch_machine::renew(const metadata& cluster, request_id& next_id, steady_time now, std::vector<outgoing>& out) {
  if (budget_->is_full() || letting_go_) return false;
  const bool can = std::all_of(answered_fetches_.begin(), answered_fetches_.end(),
                               [&](const answered_fetch& last) { return can_renew(last, cluster, now); });
  if (!can) return false;
  const auto busy = std::count_if(sources_.begin(), sources_.end(), [](const auto& one) { return one.second.busy; });
  const std::size_t brokers = answered_fetches_.size() + static_cast<std::size_t>(busy);
  for (const answered_fetch& last : answered_fetches_) {
    source& from = sources_[last.node_id];
    looks_ += from.named.size();
    changes_.clear();
    for (entry* partition : from.named) {
      changes_.push_back(wish_for(*partition, from));
      partition->second.state.asked_by = last.asker;
    }
    protocol::fetch_request request = blank_fetch(from, share_of(from, brokers), now);
    from.session.renew(changes_, request);
    ask_fetch(last.node_id, std::move(request), now, next_id, out);
    in_flight_[next_id++].asker = last.asker;
  }
  answered_fetches_.clear();
  return true;
}

}  // namespace kafka::client
