// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <map>
#include <set>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include <kafka/consumer.hpp>

#include "base/keys_of.hpp"
#include "cli/commands/consume/consume_options.hpp"
#include "cli/commands/consume/reading_timer.hpp"
#include "cli/commands/consume_plan.hpp"
#include "cli/commands/groups/blocking_transactions.hpp"
#include "cli/session/broker_watch.hpp"
#include "cli/text/notice.hpp"
#include "cli/text/table.hpp"

namespace kafka::cli {

/// Whether `reader` has read all that it may, and only an open transaction keeps it from the rest of the partition.
inline bool waits_for_transaction(const consumer& reader, const topic_partition& where) {
  // In this order, records that arrive in between do not look like a transaction.
  const auto end = reader.end_offset_of(where);
  return reader.lag_of(where) == 0 && reader.position_of(where) < end;
}

/// The stalls other than those of open transactions, which may stay open for a long time.
inline std::vector<stall> stalls_of_brokers(const consumer& reader) {
  std::vector<stall> stalls = reader.metrics().stalls;
  std::erase_if(stalls, [&reader](const stall& one) {
    return one.last_error == client_errc::timed_out && waits_for_transaction(reader, one.partition);
  });
  return stalls;
}

/// `time`: only those that have been blocked for so long, unless it is zero.
inline blocked_offsets blocked_among(const consumer& reader, const std::vector<topic_partition>& partitions,
                                     std::chrono::milliseconds time = {}) {
  blocked_offsets blocked;
  for (const topic_partition& where : partitions) {
    if (waits_for_transaction(reader, where)) blocked.emplace(where, reader.position_of(where).value_or(0));
  }
  if (blocked.empty() || time.count() == 0) return blocked;
  blocked_offsets overdue;
  for (const stall& one : reader.metrics().stalls) {
    if (one.last_error == client_errc::timed_out && one.lasts >= time) overdue.insert(blocked.extract(one.partition));
  }
  return overdue;
}

/// Decides when a command stops waiting for open transactions, and remembers where. They may end a moment later, but
/// their records are missing all the same.
class transaction_wait {
 public:
  explicit transaction_wait(std::chrono::milliseconds timeout) : timeout_(timeout) {}

  /// For a command that reads to the current ends: gives up if all that is left has been blocked for the timeout.
  void check_ends(const consumer& reader, const std::vector<topic_partition>& unread,
                  std::chrono::steady_clock::time_point last_read) {
    if (std::chrono::steady_clock::now() - last_read < timeout_) return;
    if (blocked_offsets overdue = blocked_among(reader, unread, timeout_); overdue.size() == unread.size())
      given_up_.merge(overdue);
  }

  /// For --idle-timeout: returns whether open transactions hide records. Gives up if all have done so for the timeout.
  bool hides_records(const consumer& reader, const std::vector<topic_partition>& unread) {
    const std::size_t blocked = blocked_among(reader, unread).size();
    if (blocked_offsets overdue = blocked_among(reader, unread, timeout_); overdue.size() == blocked)
      given_up_.merge(overdue);
    return blocked > 0;
  }

  [[nodiscard]] const blocked_offsets& given_up() const noexcept { return given_up_; }

 private:
  const std::chrono::milliseconds timeout_;
  blocked_offsets given_up_;
};

inline std::string describe_blocked(const blocked_offsets& blocked) {
  const std::vector<topic_partition> partitions = keys_of(blocked);
  return "stopped before an open transaction in " + text_of(partitions) +
         "; later records were not read, even if they are committed";
}

/// Names the transactions in notices.
inline void name_transactions(const blocked_offsets& blocked, const cluster_options& cluster, interrupts& interrupted) {
  if (notices_are_silent()) return;
  std::map<topic_partition, unread_range> starts;
  for (const auto& [where, offset] : blocked) starts[where] = {0, offset + 1};
  cluster_options brief = cluster;
  brief.timeout =
      std::clamp<std::chrono::milliseconds>(brief.timeout, std::chrono::seconds(2), std::chrono::seconds(5));
  admin_session admin(brief, interrupted);
  std::set<std::string> noticed;
  report_blocking_transactions(find_blocking_transactions(admin, starts), noticed, "see kafka-cli transactions list");
}

/// For a command that has done its job without the records after these offsets.
inline void warn_of_transactions(const blocked_offsets& blocked, const consume_options& options,
                                 interrupts& interrupted) {
  if (blocked.empty() || interrupted) return;
  print_warning(options.command, describe_blocked(blocked));
  name_transactions(blocked, options.cluster, interrupted);
}

/// Names the transactions in notices, and throws kafka::error.
[[noreturn]] inline void fail_at_transactions(const blocked_offsets& blocked, const cluster_options& cluster,
                                              interrupts& interrupted) {
  name_transactions(blocked, cluster, interrupted);
  throw error(client_errc::timed_out, describe_blocked(blocked) + "; to wait longer than " +
                                          seconds_text(cluster.timeout) +
                                          ", raise --timeout, or see kafka-cli transactions list");
}

/// What has kept a command from reading partitions to their ends, other than a lack of time.
class shortfall {
 public:
  shortfall() = default;
  /// `is_over`: --duration has ended the command.
  shortfall(const consumer& reader, const std::vector<topic_partition>& unread, const consume_options& options,
            const transaction_wait& wait, bool is_over)
      : overdue_(wait.given_up()) {
    overdue_.merge(blocked_among(reader, unread, options.cluster.timeout));
    if (!is_over) return;
    blocked_ = blocked_among(reader, unread);
    std::map<topic_partition, error> stalled, failed;
    for (const stall& one : stalls_of_brokers(reader)) stalled.emplace(one.partition, one.last_error);
    for (const topic_partition& where : unread) {
      // A stall is noticed only after a second or two. A broker may hold the first fetch of an idle partition.
      if (stalled.contains(where)) {
        failed.insert(stalled.extract(where));
      } else if (!reader.end_offset_of(where) && (!reader.position_of(where) || options.duration >= answer_patience)) {
        failed.emplace(where, error(client_errc::timed_out, "no leader has responded within --duration"));
      }
    }
    if (!failed.empty()) unreadable_ = describe_failed(failed);
  }

  void add(error why) { unreadable_ = std::move(why); }
  /// Whether an open transaction has outlasted --timeout.
  [[nodiscard]] bool is_overdue() const noexcept { return !overdue_.empty(); }
  [[nodiscard]] const blocked_offsets& overdue() const noexcept { return overdue_; }

  /// Throws kafka::error, or only warns if --duration was too short to tell.
  void report(const consume_options& options, interrupts& interrupted) const {
    if (interrupted) return;
    if (is_overdue()) fail_at_transactions(overdue_, options.cluster, interrupted);
    if (unreadable_ && options.duration >= answer_patience) throw error(unreadable_);
    if (unreadable_) print_warning(options.command, unreadable_.message());
    if (!blocked_.empty()) print_warning(options.command, describe_blocked(blocked_));
  }

 private:
  blocked_offsets overdue_;
  blocked_offsets blocked_;
  error unreadable_;
};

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
