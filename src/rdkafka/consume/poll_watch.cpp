// SPDX-License-Identifier: Apache-2.0
#include "rdkafka/consume/poll_watch.hpp"

#include <syslog.h>

#include <algorithm>
#include <chrono>
#include <string>
#include <utility>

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
    context_.log(LOG_WARNING, "MAXPOLL", text + ": leaving the group");
    context_.report(RD_KAFKA_RESP_ERR__MAX_POLL_EXCEEDED, text);
  }
  bool was_polled = !is_needed_;
  for (const queue_ptr& one : partitions_.queues()) was_polled = one->last_polled(now) > polled_at_ || was_polled;
  if (was_polled) restart(now);
  return now + std::clamp(limit / 20, milliseconds(10), milliseconds(500));
}

}  // namespace kafka::rdkafka
