// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <stop_token>
#include <utility>
#include <vector>

#include <kafka/consumer.hpp>

#include "cli/commands/consume_options.hpp"
#include "cli/commands/consume_plan.hpp"
#include "cli/commands/groups/blocking_transactions.hpp"
#include "cli/commands/reading_timer.hpp"
#include "cli/session/broker_watch.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"

namespace kafka::cli {

/// Whether `reader` has read all that it may, and only an open transaction keeps it from the rest of the partition.
inline bool waits_for_transaction(const consumer& reader, const topic_partition& where) {
  // In this order, records that arrive in between do not look like a transaction.
  const auto end = reader.end_offset_of(where);
  return reader.is_at_end(where) && reader.position_of(where) < end;
}

/// The stalls other than those of open transactions, which may stay open for a long time.
inline std::vector<stall> stalls_of_brokers(const consumer& reader) {
  std::vector<stall> stalls = reader.metrics().stalls;
  std::erase_if(stalls, [&reader](const stall& one) {
    return one.last_error == client_errc::timed_out && waits_for_transaction(reader, one.partition);
  });
  return stalls;
}

/// Says which of these partitions were not read to their end when a time limit ended the command, other than for lack
/// of time or for an open transaction. `duration` is set if that was the limit.
inline void report_unread(const consumer& reader, const std::vector<topic_partition>& partitions,
                          std::optional<std::chrono::milliseconds> duration) {
  std::map<topic_partition, error> stalled, failed;
  for (const stall& one : stalls_of_brokers(reader)) stalled.emplace(one.partition, one.last_error);
  for (const topic_partition& where : partitions) {
    // A stall is noticed only after a second or two. A broker may hold the first fetch of an idle partition.
    if (stalled.contains(where)) {
      failed.insert(stalled.extract(where));
    } else if (!reader.end_offset_of(where) && (!reader.position_of(where) || duration >= answer_patience)) {
      failed.emplace(where, error(client_errc::timed_out, "no leader has responded within --duration"));
    }
  }
  if (duration && !failed.empty()) print_warning("consume", describe_failed(failed).message());
}

inline blocked_offsets blocked_among(const consumer& reader, const std::vector<topic_partition>& partitions) {
  blocked_offsets blocked;
  for (const topic_partition& where : partitions) {
    if (waits_for_transaction(reader, where)) blocked.emplace(where, reader.position_of(where).value_or(0));
  }
  return blocked;
}

/// Warns that reading has ended at these offsets, and names the transactions that are still open there.
inline void report_blocked(const blocked_offsets& blocked, const consume_options& options, interrupts& interrupted) {
  if (blocked.empty() || interrupted) return;
  std::vector<topic_partition> partitions;
  std::map<topic_partition, unread_range> starts;
  for (const auto& [where, offset] : blocked) {
    partitions.push_back(where);
    starts[where] = {offset, offset + 1};
  }
  print_warning(options.command, "stopped before an open transaction in " + text_of(partitions) +
                                     "; later records were not read, even if they are committed");
  if (notices_are_silent()) return;
  admin_session admin = admin_session(options.cluster, interrupted).for_details();
  std::set<std::string> noticed;
  report_blocking_transactions(find_blocking_transactions(admin, starts, true), noticed,
                               "see kafka-cli transactions list");
}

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
