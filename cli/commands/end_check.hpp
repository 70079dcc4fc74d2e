// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <stop_token>
#include <utility>
#include <vector>

#include <kafka/consumer.hpp>

#include "cli/commands/reading_timer.hpp"
#include "cli/session/broker_watch.hpp"

namespace kafka::cli {

/// Asks the leaders whether `reader` is at the end of these partitions, before --idle-timeout ends a command.
/// consumer::is_at_end knows only the last fetch response, so a broker that is slow or has just stopped looks like one
/// that has no records. An outage, or no response within `patience`, starts the idle time again. Throws kafka::error
/// for any other failure of the lookup.
inline bool confirms_end(consumer& reader, const std::vector<topic_partition>& partitions, const broker_watch& watch,
                         reading_timer& timer, std::chrono::milliseconds patience, std::stop_token stop = {}) {
  using clock = std::chrono::steady_clock;
  if (partitions.empty()) return true;
  try {
    const auto ends = reader.end_offsets(partitions, timer.left(patience, clock::now()), std::move(stop));
    timer.note_activity(watch.unreachable_at());
    const auto is_reached = [&reader](const auto& end) { return reader.position_of(end.first) >= end.second; };
    return timer.is_idle(clock::now()) && std::ranges::all_of(ends, is_reached);
  } catch (const error& why) {
    timer.note_activity(clock::now());
    if (why != client_errc::timed_out && why != client_errc::cancelled) throw;
    return false;
  }
}

}  // namespace kafka::cli
