// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "cli/commands/backup/backup_options.hpp"
#include "cli/commands/backup/backup_writer.hpp"
#include "cli/commands/backup/group_lookup.hpp"
#include "cli/commands/settings/cluster_reader.hpp"
#include "cli/session/broker_watch.hpp"
#include "cli/session/compacted_ends.hpp"
#include "cli/session/progress.hpp"

namespace kafka::cli::backups {

struct source_topic {
  uuid id = {};
  /// The number of partition 0 for backup_writer.
  std::size_t first_part = 0;
  std::size_t partitions = 0;
  std::uint64_t records = 0;
  /// The offsets that were deleted before they could be read.
  std::int64_t missed = 0;
  bool may_cut_transactions = false;
  /// Whether its ends may be from before the groups' offsets.
  bool may_precede_groups = false;
};

/// Reads the committed records of topics up to their present ends, while records and topics may be deleted.
/// It reads further where that is needed for all keys and whole transactions; see README.md.
class backup_reading {
 public:
  using topic_failure = settings::cluster_reader::topic_failure;
  /// Does something for these topics, and reports each one for which that fails.
  using topic_step = std::function<void(const std::vector<std::string>&, const topic_failure&)>;

  /// Looks up the ends, and starts to fetch records and the groups' offsets. Like run(), throws kafka::error.
  backup_reading(const backup_options& options, admin_session& admin, const std::vector<std::string>& names,
                 interrupts& interrupted);
  /// Saves the lookup of a topic's cleanup.policy. Call it before run().
  void note_policy(const std::string& topic, bool is_compacted) { compacted_.note_policy(topic, is_compacted); }
  void run(backup_writer& writer);
  /// After run(): the partitions that were compacted faster than they were read.
  [[nodiscard]] std::vector<topic_partition> outrun() const;
  /// Repeats `step` for the topics that seem to be deleted, until it succeeds or their deletion is confirmed. Throws
  /// any other failure at once, and that one after the timeout.
  void for_live_topics(std::vector<std::string> names, const topic_step& step);

  std::map<std::string, source_topic> topics;
  /// After run(), only their offsets in `topics`.
  saved_groups groups;
  /// Which groups and topics the backup lacks, and why.
  std::vector<std::string> gaps;

 private:
  using clock = std::chrono::steady_clock;
  struct unread {
    std::int64_t next = 0;
    std::int64_t end = 0;
    /// Whether an offset had no record.
    bool has_gap = false;
    bool is_transactional = false;
  };
  void find_ends(const std::vector<std::string>& names, const topic_failure& failed);
  /// Waits for the groups' offsets, and moves the ends to a later moment than these. Only the first call does so.
  void await_groups();
  /// Assigns the partitions in open_, except those that are finished.
  void start();
  void read(backup_writer& writer, progress_meter& meter);
  /// Reopens the transactional partitions that have grown, up to a moment in which none had an open transaction. If
  /// there is no such moment by `deadline`, or `may_reopen` is false, marks their topics instead.
  void find_pause(clock::time_point deadline, bool may_reopen);
  /// Sets `is_transactional` in these partitions, and removes those that surely are not.
  void keep_transactional(partition_offsets& partitions);
  void take(const records& batch, backup_writer& writer);
  /// Notes a position, and returns whether it is before the partition's end. Otherwise, the partition is finished.
  bool advance(const topic_partition& where, unread& rest, std::int64_t position);
  /// The same if the offsets before `position` have no records.
  bool skip_to(const topic_partition& where, unread& rest, std::int64_t position);
  void handle(const error& failure);
  /// The only way to omit topics: it does so, and adds to `gaps`, for those whose deletion is confirmed. Returns
  /// the others.
  std::vector<std::string> drop_if_deleted(const std::set<std::string>& suspects);
  /// The topics with unread partitions that one broker reports as unknown, or with another id.
  std::set<std::string> suspected_topics();
  void skip_deleted_records();

  cluster_options cluster_;
  admin_session& admin_;
  /// Waits as long for groups and ends as `reader_` does for records. `admin_` has the shorter, usual timeout.
  admin_session patient_;
  std::optional<group_lookup> lookup_;
  const interrupts& interrupted_;
  warning_log warnings_;
  consumer reader_;
  compacted_ends compacted_;
  std::map<topic_partition, unread> open_, finished_;
  /// Whether a transaction may have been read in part since the last call of find_pause().
  bool needs_pause_ = true;
  /// The partitions in which a transaction may have been open at the first end, or whose end has moved since.
  partition_offsets unsettled_;
  /// The partitions whose position or end seems to be outside their log.
  std::set<topic_partition> doubtful_;
  work_done done_;
  double offsets_total_ = 0, offsets_read_ = 0;
};

}  // namespace kafka::cli::backups
