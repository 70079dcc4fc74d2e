// SPDX-License-Identifier: Apache-2.0
// Finds the partitions that make no progress although there may be records to read, whatever their brokers respond.
#include <algorithm>

#include "client/consume/fetch_machine.hpp"

namespace kafka::client {

steady_time fetch_machine::answer_due(const fetch_state& state) const {
  if (state.now == phase::fetching) {
    // A partition that is not in its broker's fetch waits for the response too.
    const auto from = sources_.find(state.source);
    const bool waits = from != sources_.end() && (from->second.busy || from->second.has_abandoned);
    return waits ? from->second.asked_at + config_.fetch_wait_max : never;
  }
  const auto sent = in_flight_.find(state.asked_by);
  return sent != in_flight_.end() ? sent->second.at : never;
}

error fetch_machine::why_stalled(const entry& partition, const metadata& cluster, const broker_directory& brokers,
                                 steady_time now) const {
  const topic_partition& where = partition.first;
  const fetch_state& state = partition.second.state;
  const topic_view* topic = cluster.view().find(where.topic);
  if (!topic || state.deferred) {
    const error& why = cluster.last_failure();
    return why ? why : error(client_errc::timed_out, "no broker has returned metadata for the topic");
  }
  if (topic->failure) return topic->failure;
  const partition_view* known = cluster.view().find(where.topic, where.partition);
  if (!known) return {broker_errc::unknown_topic_or_partition};
  if (known->leader < 0) return {broker_errc::leader_not_available};
  const std::int32_t node_id = state.now == phase::fetching && state.source >= 0 ? state.source : known->leader;
  const std::string broker = brokers.describe(node_id);
  if (brokers.throttles(node_id, now))
    return {broker_errc::throttling_quota_exceeded, broker + " is throttling this client"};
  const char* request = state.now == phase::looking_up ? "ListOffsets to "
                        : asks_for_epoch(state)        ? "OffsetForLeaderEpoch to "
                                                       : "Fetch to ";
  if (const std::string transfer = brokers.slow_transfer(node_id, lane::fetch, now); !transfer.empty())
    return {client_errc::timed_out, "Fetch to " + broker + " is slow: " + transfer};
  const steady_time due = answer_due(state);
  if (due != never && due + stall_check <= now)
    return {client_errc::timed_out, request + broker + " has received no response"};
  if (state.last_error) return state.last_error;
  if (state.now != phase::fetching || state.end < 0) {
    return {client_errc::timed_out, request + broker + ": the response omits this partition"};
  }
  if (config_.read_committed && state.stable_end <= state.offset) {
    return {client_errc::timed_out,
            "waiting for an open transaction that begins at offset " + std::to_string(state.offset)};
  }
  return {client_errc::timed_out, request + broker + " returns no records from offset " + std::to_string(state.offset) +
                                      ", although the end offset is " + std::to_string(state.end)};
}

void fetch_machine::count_turns(fetch_state& state, bool is_at_end) const {
  const auto from = sources_.find(state.source);
  if (from == sources_.end()) return;
  // Add the broker's responses to the partition's progress, so that a wait with a good reason is no stall. At the
  // partition's end, any successful response counts. Before the end, only responses that had no room for all partitions
  // count, because other partitions may fill the responses for a while.
  const turns_seen now{state.source, is_at_end, is_at_end ? from->second.responses : from->second.full_responses};
  const turns_seen before = std::exchange(state.seen_turns, now);
  const bool has_records =
      !state.last_error && !state.deferred && !(config_.read_committed && state.stable_end <= state.offset);
  if (before.source != now.source || before.at_end != now.at_end || !(is_at_end || has_records)) return;
  state.turns_of_others += now.count - before.count;
}

steady_time fetch_machine::may_stall_from() const {
  if (!is_idle_) return steady_time::min();
  // silence_rule notices a late response at this same time, so that one timer serves both checks.
  steady_time first = never;
  for (const auto& [node_id, from] : sources_) {
    if (from.busy || from.has_abandoned)
      first = std::min(first, from.asked_at + config_.fetch_wait_max + 2 * stall_check);
  }
  return first;
}

void fetch_machine::check_stalls(const metadata& cluster, const broker_directory& brokers, steady_time now,
                                 steady_time::duration step, std::vector<found_stall>& out) {
  const bool was_idle = std::exchange(is_idle_, true);
  for (entry& partition : states_) {
    fetch_state& state = partition.second.state;
    const bool fetches = state.now == phase::fetching;
    // A partition is not stalled if it is paused or stopped, waits for its committed offset, or waits for room in the
    // fetch_budget.
    const bool is_wanted = !partition.second.paused && !is_at_rest(state) && !(fetches && budget_->is_full());
    const bool is_at_end = fetches && !state.last_error && state.end >= 0 && state.offset >= state.end;
    const bool is_late = answer_due(state) <= now && !brokers.throttles(state.source, now);
    count_turns(state, is_at_end);
    const bool waits = is_wanted && (!is_at_end || is_late);
    // An idle consumer skips checks (see may_stall_from()). If the response has been late for a while, the stall counts
    // as having begun one check interval ago.
    const bool was_overlooked = was_idle && waits && is_late && answer_due(state) + 2 * stall_check <= now;
    state.stalled.check(waits, state.moves + state.turns_of_others, step,
                        was_overlooked ? stall_check : std::chrono::seconds(0));
    is_idle_ = is_idle_ && (!waits || is_at_end);  // may_stall_from() covers late responses
    if (state.stalled.lasts() < stall_check) continue;
    const topic_view* topic = cluster.view().find(partition.first.topic);
    const bool is_missing =
        topic && (topic->failure || !cluster.view().find(partition.first.topic, partition.first.partition));
    const bool is_reported = state.reported_failure && state.reported_failure == state.last_error.code();
    out.push_back({{partition.first, state.stalled.lasts(), why_stalled(partition, cluster, brokers, now)},
                   is_missing || is_reported});
  }
}

}  // namespace kafka::client
