// SPDX-License-Identifier: Apache-2.0
// How the core runs the telemetry machine.
#include <utility>

#include "client/cluster/telemetry_machine.hpp"
#include "client/core.hpp"

namespace kafka::client {

void core::start_telemetry(steady_time now) {
  if (telemetry_ || closed_ || !config_.connection.push_metrics) return;
  telemetry_ = std::make_unique<telemetry_machine>(config_.connection, telemetry_source_, config_.wall_clock,
                                                   config_.seed + 8, now);
  router_.measure_with(telemetry_->meter());
}

void core::take(event::instance_id_wanted& event, steady_time now) {
  if (closed_) return out_.instance_ids.push_back({event.operation, {}, client_errc::closed});
  start_telemetry(now);
  if (!telemetry_) {
    const error why(client_errc::invalid_state, "the client has no instance id because enable.metrics.push is false");
    return out_.instance_ids.push_back({event.operation, {}, why});
  }
  on_user_call(now);
  // Telemetry does not repeat a rejected login by itself.
  if (router_.directory().is_login_in_doubt()) metadata_.invalidate();
  telemetry_->want_id(event.operation, event.deadline);
}

void core::take(event::last_push_wanted& event, steady_time) {
  only_telemetry_ = true;
  if (telemetry_) telemetry_->push_last(event.until);
  if (is_pushing_last()) router_.keep_only_telemetry();
}

bool core::is_pushing_last() const noexcept {
  return telemetry_ && telemetry_->is_terminating();
}

void core::step_telemetry(std::vector<outgoing>& out, steady_time now) {
  telemetry_->step({metadata_, router_.directory(), now, next_request_, out, out_, out_.instance_ids});
}

actions& core::push_last(steady_time now) {
  if (!is_pushing_last()) return out_;
  do {
    deliver_replies(now);
    step_telemetry(requests_, now);
    for (outgoing& request : requests_) router_.submit(std::move(request), now);
    requests_.clear();
    router_.flush(now);
  } while (router_.has_replies());
  return out_;
}

void core::measure(bool has_group_news) {
  telemetry_meter& meter = telemetry_->meter();
  for (const completed_batch& done : out_.batches) {
    const producer_batch& batch = *done.batch;
    const auto records = static_cast<std::uint64_t>(batch.record_count());
    meter.add(done.failure ? telemetry_meter::record_errors : telemetry_meter::records, records);
    if (batch.attempts > 1) meter.add(telemetry_meter::record_retries, records * (batch.attempts - 1));
    if (batch.first_sent_at == never) continue;
    meter.add(telemetry_meter::queue_time, batch.first_sent_at - batch.opened_at);
    meter.add(telemetry_meter::batch_size, batch.sealed_bytes.size());
  }
  if (!group_ || !has_group_news) return;
  if (out_.rebalance_time) meter.on_rebalance(*out_.rebalance_time);
  const group::membership& member = group_->membership();
  meter.set_assigned_partitions(member.assigned().size());
  // The terminating push still names the member that has left.
  if (!member.member_id().empty()) telemetry_source_.member_id = member.member_id();
}

}  // namespace kafka::client
