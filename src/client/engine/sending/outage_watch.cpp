// SPDX-License-Identifier: Apache-2.0
#include "client/engine/sending/outage_watch.hpp"

#include <algorithm>
#include <cstdint>

#include "client/cluster/broker_directory.hpp"
#include "client/cluster/outages/stall_clock.hpp"
#include "client/engine/sending/waiting_records.hpp"

namespace kafka::client {

void outage_watch::check(const waiting_records& waiting, bool lacks_room, const broker_directory& brokers,
                         steady_time now) {
  if (waiting.empty()) {
    *this = {};
    return;
  }
  if (checked_at_ != never) elapsed_ += std::min<steady_time::duration>(now - checked_at_, 2 * check_interval);
  checked_at_ = now;
  if (elapsed_ - pruned_at_ >= check_interval) {
    pruned_at_ = elapsed_;
    std::erase_if(missing_since_, [&](const auto& one) { return !waiting.has_topic(one.first); });
  }
  bool all_failed = true;
  bool is_backing_off = false;
  bool is_throttled = false;
  for (const std::int32_t id : brokers.known()) {
    // A lost connection or a request timeout does not show an outage: a healthy broker may also lose a connection, or
    // miss the short deadline of a first request.
    const error& why = brokers.why_unreachable(id);
    all_failed = all_failed && why && why != client_errc::connection_lost && why != client_errc::request_timed_out;
    const steady_time retry = brokers.retry_at(id, lane::control);
    is_backing_off = is_backing_off || (retry != never && retry > now);
    is_throttled = is_throttled || brokers.throttles(id, now);
  }
  // An outage begins only while a reconnect backoff is running. Otherwise the recorded failures may be left over from
  // an outage that ended while the producer was idle.
  is_unreachable_ = all_failed && (is_unreachable_ || is_backing_off);
  if (!lacks_room || is_throttled) progress_at_ = elapsed_;
}

void outage_watch::on_delivery() noexcept {
  progress_at_ = elapsed_;
  is_unreachable_ = false;
}

void outage_watch::set_missing(std::string_view topic, bool is_missing) {
  const auto found = missing_since_.find(topic);
  if (found == missing_since_.end()) {
    if (is_missing) missing_since_.emplace(topic, elapsed_);
  } else if (!is_missing) {
    missing_since_.erase(found);
  }
}

std::string_view outage_watch::outage_of(std::string_view topic) const {
  if (is_unreachable_) return "no broker is reachable";
  if (elapsed_ - progress_at_ >= stall_threshold) return "the brokers have stopped acknowledging records";
  const auto found = missing_since_.find(topic);
  if (found == missing_since_.end() || elapsed_ - found->second < stall_threshold) return {};
  return "the topic or partition is not in the metadata";
}

}  // namespace kafka::client
