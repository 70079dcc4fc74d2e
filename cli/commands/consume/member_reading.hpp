// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <stop_token>
#include <string>
#include <vector>

#include <kafka/consumer.hpp>

#include "cli/commands/consume/consume_options.hpp"
#include "cli/commands/consume/end_check.hpp"
#include "cli/commands/consume/member_ends.hpp"
#include "cli/commands/consume/reading_timer.hpp"
#include "cli/commands/consume_plan.hpp"
#include "cli/commands/record_writer.hpp"
#include "cli/session/admin_session.hpp"
#include "cli/session/broker_watch.hpp"
#include "cli/session/progress.hpp"

namespace kafka::cli {

/// Reads for a group: as a member, which gets its partitions from the group, or with partitions that the user chose. It
/// only commits the offsets of records that were printed or filtered out, and of the following offsets without a
/// record. Anything else that was fetched is left for the next reader.
///
/// The member sends signs of life between lines and while the reader of the output does not read. If that lasts for
/// max.poll.interval, the member still counts as too slow. A failed commit is reported and retried later if the member
/// still has the partitions; otherwise their records are read again.
///
/// With --end, a member reads its partitions up to their ends; see member_ends. Then it leaves the group.
class member_reading {
 public:
  /// `by_hand`: the partitions to read without joining the group. Reading continues at the group's committed offset, if
  /// there is one, unless the command line names an offset or a time.
  /// `look_up_wanted`: finds all partitions that the members of the group are to read.
  member_reading(const consume_options& options, consumer_config config, std::optional<reading_plan> by_hand,
                 std::function<std::vector<topic_partition>(admin_session&)> look_up_wanted, record_writer& writer,
                 context& work);
  member_reading(const member_reading&) = delete;
  member_reading& operator=(const member_reading&) = delete;

  /// Reads until the count, the end or a time limit is reached, or until a signal arrives. Throws any error, also if
  /// the last offsets were not committed, or if records are missing.
  void run();

 private:
  using clock = std::chrono::steady_clock;
  using ends = std::map<topic_partition, group_offset>;

  void read();
  void begin();
  consumer_config listening(consumer_config config);
  broker_watch::subject watched();
  [[nodiscard]] bool finished() const;
  /// The partitions that are not read up to an end.
  [[nodiscard]] std::vector<topic_partition> unfinished() const;
  [[nodiscard]] shortfall find_shortfall() const;
  /// Whether this is a member that leaves at the ends of its partitions.
  [[nodiscard]] bool drains() const noexcept { return options_.stop_at_end && !by_hand_; }
  /// Looks up the ends of new partitions.
  void look_up_ends();
  /// Whether everything that the group gave this member is printed and committed.
  bool is_drained();
  /// Whether --idle-timeout has passed, and only because there is nothing to read.
  bool is_idle();
  /// Settles the move of a partition before its first record from the new position. Returns as settle() does.
  bool accepts_position(const topic_partition& where, std::int64_t offset);
  /// Settles the moves that no record has followed. All polled records must have been written.
  void settle_moves();
  /// Reports that the consumer has moved a position, and decides where to continue. Returns false if the partition was
  /// moved back, so that the rest of its polled records must be left out.
  bool settle(position_move move);
  /// Whether a position was moved and the next poll will say so. A conclusion from positions holds only if this returns
  /// false afterwards.
  [[nodiscard]] bool awaits_move() const;
  /// Passes the positions to the limits. All polled records must have been written.
  void note_positions();
  [[nodiscard]] std::chrono::milliseconds lookup_patience() const;
  /// The partitions that have made no progress for so long. Only those of this member.
  [[nodiscard]] std::map<topic_partition, error> stalled_for(std::chrono::milliseconds time) const;
  /// Throws if everything is read but partitions that are stalled for longer than --timeout.
  void check_stalled();
  /// Whether --timeout has passed without a record since this member lost a topic.
  [[nodiscard]] bool is_overdue(clock::time_point lost_at) const;
  /// Whether a topic that this member has lost may have been deleted. The group revokes the partitions of such a topic,
  /// so they do not stall. Throws if it was deleted and --end waits for it, or it is overdue.
  bool misses_topic();
  /// Throws if a deleted topic is overdue.
  void check_deleted();
  [[nodiscard]] std::vector<topic_partition> wanted_partitions(admin_session& admin) const;
  /// Whether the group has no partition for this member.
  bool gets_nothing();
  /// Waits for records. Before that, writes the buffered lines, because their reader may be waiting for them, and
  /// commits what was printed.
  records next();
  /// Reports a temporary error once and lets reading continue. Throws any other error.
  void get_over(const error& why);
  void write(const records& batch, progress_meter& meter);
  void write(const record_view& record);
  /// Continues at the end of the partition, with nothing, because it is not to be read further.
  void cut_off(const topic_partition& where, std::int64_t end);
  /// Writes the buffered lines, commits their offsets, and shows the group that this member is alive.
  void store_printed();
  void flush();
  [[nodiscard]] error try_to_store();
  /// Commits what was printed. Reports a temporary error if it is a new one, and throws any other.
  void store();
  /// The same after a poll, for everything that was buffered before it. `why` is the error of the poll, if it failed.
  void store_before(const error& why);
  /// Commits the position if it is after the last record, for example after a transaction marker. Only does so if
  /// everything that polls returned is printed.
  void store_positions();
  void on_going(const std::vector<topic_partition>& partitions, bool may_store);

  const consume_options& options_;
  context& work_;
  std::optional<reading_plan> by_hand_;
  const std::chrono::milliseconds max_poll_interval_;
  const std::chrono::milliseconds interval_;
  record_writer& writer_;
  work_done done_;
  std::uint64_t shown_ = 0;
  /// The offsets to commit: for records whose lines are in the buffer, and for those that are printed but not
  /// committed.
  ends buffered_;
  ends printed_;
  /// The last committed offsets, as far as this reader knows.
  std::map<topic_partition, std::int64_t> stored_;
  /// Partitions that this member lost, or cut off, while it was writing the current batch.
  std::set<topic_partition> gone_;
  /// For a member that leaves at the ends: when to ask next for what is not known yet, and whether it is at the ends.
  const std::function<std::vector<topic_partition>(admin_session&)> look_up_wanted_;
  member_ends member_ends_;
  clock::time_point ask_at_{};
  bool drained_ = false;
  /// The timeout of the last lookup of the ends, if it expired. The next one waits longer, because brokers may be slow.
  std::chrono::milliseconds vain_wait_{0};
  reading_timer timer_;
  bool idled_ = false;
  transaction_wait transactions_{options_.cluster.timeout};
  /// The positions that the last poll has moved, until they are settled.
  std::map<topic_partition, position_move> moves_;
  std::uint64_t moves_heard_ = 0;
  /// Whether reading continues at the oldest record after unread ones were deleted. --from only says where a group
  /// without an offset starts, so only a reset policy overrides this.
  const bool resumes_at_oldest_;
  const bool lacks_reset_;
  /// Set if unread records were deleted, and no reset policy allows that.
  error deleted_;
  clock::time_point positions_due_{};
  /// When this member lost partitions of each topic, until misses_topic has seen that the topic exists.
  std::map<std::string, clock::time_point> lost_topics_;
  clock::time_point lost_lookup_at_{};
  /// The last error of a commit, and of a poll.
  error failure_;
  error poll_failure_;
  clock::time_point store_at_{};
  /// Whether lines are being written. Stays true if that failed, because unwritten lines do not count as printed.
  bool flushing_ = false;
  /// Whether the member closes because of an error. Then only that error is reported.
  bool leaving_ = false;
  /// Whether all records of the last poll were printed.
  bool whole_ = true;
  /// For the watch: how long a broker may hold a fetch, how many partitions are read, how many assignments there were,
  /// and whether a poll or a commit is waiting.
  const std::chrono::milliseconds fetch_wait_max_;
  std::atomic<std::int64_t> owned_{0};
  std::atomic<std::uint64_t> assignments_{0};
  std::atomic<bool> waiting_{false};
  /// Whether a lookup is running, whose response is due even if this member has no partitions.
  std::atomic<bool> asking_{false};
  std::atomic<clock::time_point> last_read_{clock::now()};
  warning_log warnings_;
  /// Stops a poll, but not a commit.
  std::stop_source stop_;
  /// Looks up high watermarks, where `from_` would find the start of an open transaction. Reads nothing.
  std::optional<consumer> uncommitted_;
  consumer from_;
  broker_watch watch_;
};

}  // namespace kafka::cli
