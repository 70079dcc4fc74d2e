// SPDX-License-Identifier: Apache-2.0
// Finds stalled partitions: those that have pending records but get none acknowledged, whether or not the brokers
// respond.
#include "client/produce/produce_machine.hpp"

namespace kafka::client {

error produce_machine::why_stalled(const produce_state& state, const producer_batch& batch,
                                   const broker_directory& brokers, steady_time now) const {
  const std::int32_t node_id = state.waits_for >= 0 ? state.waits_for : batch.node_id;
  if (brokers.throttles(node_id, now)) {
    return {broker_errc::throttling_quota_exceeded, brokers.describe(node_id) + " is throttling this client"};
  }
  if (const std::string transfer = brokers.slow_transfer(node_id, lane::produce, now); !transfer.empty()) {
    return {client_errc::timed_out, "Produce to " + brokers.describe(node_id) + " is slow: " + transfer};
  }
  if (batch.last_error) return batch.last_error;
  if (now < state.retry_at) return state.retry_cause;  // the batch that was rejected has expired
  if (identity_.last_error()) return identity_.last_error();
  if (batch.under_way || state.waits_for >= 0) {
    return {client_errc::timed_out, "Produce to " + brokers.describe(node_id) + " has received no response"};
  }
  if (connection_failure_ && *connection_failure_) return *connection_failure_;
  return {client_errc::timed_out,
          transaction_ ? "the transaction coordinator has not accepted the partition"
                       : "the records are waiting for the producer id or for the response to an earlier request"};
}

void produce_machine::check_stalls(const broker_directory& brokers, steady_time now, steady_time::duration step,
                                   std::vector<found_stall>& out) {
  for (produce_state* state : active_) {
    const producer_batch* oldest = state->line.oldest_unreported();
    // A partition is not checked while it has no records. If its oldest batch was opened after such an idle period,
    // reset the stall time from before that period.
    const steady_time was_due = std::exchange(state->stall_checked_at, now) + stall_check;
    if (oldest && oldest->opened_at > was_due) state->stalled = {};
    state->stalled.check(oldest != nullptr, 0, step);
    if (state->stalled.lasts() < stall_check) continue;
    out.push_back({{oldest->partition, state->stalled.lasts(), why_stalled(*state, *oldest, brokers, now)}, false});
  }
}

}  // namespace kafka::client
