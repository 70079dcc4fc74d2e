// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/consume/poll_watch.hpp"

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

#include "base/deadline.hpp"
#include "rdkafka/system/system_log.hpp"

namespace kafka::rdkafka {

void poll_watch::restart(steady_time now) {
  polled_at_ = now;
  is_late_ = false;
  context_.engine().report_poll();
}

steady_time poll_watch::check(steady_time now) {
  using std::chrono::milliseconds;
  const milliseconds limit = context_.engine().config().max_poll_interval;
  // Also if a poll has come since the last check: the engine has not heard of it, and has left the group.
  if (is_needed_ && now - polled_at_ >= limit && !std::exchange(is_late_, true)) {
    const std::string text = "Application maximum poll interval (" + std::to_string(limit.count()) + "ms) exceeded";
    context_.log(severity::warning, "MAXPOLL", text + ": leaving the group");
    context_.report(RD_KAFKA_RESP_ERR__MAX_POLL_EXCEEDED, text);
  }
  bool was_polled = !is_needed_;
  for (const queue_ptr& one : partitions_.queues()) was_polled = one->last_polled(now) > polled_at_ || was_polled;
  if (was_polled) restart(now);
  // A last look shortly before the limit finds a poll that came after the last regular one.
  const steady_time last_look = deadline_after(polled_at_, limit) - std::min(period() / 2, milliseconds(25));
  return now < last_look ? std::min(last_look, now + period()) : now + period();
}

std::chrono::microseconds poll_watch::handling_time(steady_time now) {
  // Several threads may wait at once, each on its own queue.
  steady_time::duration waited{};
  for (const queue_ptr& one : partitions_.queues()) waited = std::max(waited, one->take_waiting_time(now));
  const steady_time::duration elapsed = now - std::exchange(measured_at_, now);
  if (elapsed > waited) handling_time_ += elapsed - waited;
  return std::chrono::duration_cast<std::chrono::microseconds>(handling_time_);
}

std::chrono::milliseconds poll_watch::period() const {
  using std::chrono::milliseconds;
  const milliseconds limit = context_.engine().config().max_poll_interval;
  const milliseconds usual = std::clamp(limit / 20, milliseconds(10), milliseconds(500));
  return is_idle_ ? std::clamp(limit / 60, usual, milliseconds(5000)) : usual;
}

}  // namespace kafka::rdkafka
