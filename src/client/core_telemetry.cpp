// SPDX-License-Identifier: Apache-2.0
// How the core runs the telemetry machine.
#include <utility>

#include "client/cluster/telemetry_machine.hpp"
#include "client/core_parts.hpp"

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
  // The telemetry machine does not connect after a rejected login. A Metadata request makes the client try the login
  // again.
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
  if (producer_) producer_->measure(meter);
  if (consumer_ && has_group_news) consumer_->measure(meter);
}

}  // namespace kafka::client
