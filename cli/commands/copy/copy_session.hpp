// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "cli/commands/consume_plan.hpp"
#include "cli/commands/copy/cluster_watch.hpp"
#include "cli/commands/copy/codec_choice.hpp"
#include "cli/commands/copy/schema_comparison.hpp"
#include "cli/commands/copy/send_window.hpp"
#include "cli/commands/copy/writer_set.hpp"
#include "cli/session/compacted_ends.hpp"

namespace kafka::cli::copying {

/// Copies the active topics, starting at their stored progress, until the set of topics or partitions changes. After
/// such a change, or after an exception, the command creates a new session, which continues from the stored progress as
/// a restarted command would.
class copy_session {
 public:
  /// Takes the topics over from earlier processes that copy them, plans the partitions, and stores their start offsets
  /// in the progress topic. The arguments must outlive this.
  copy_session(copy_job& job, topic_claims& claims, schema_comparison& schemas, cluster_watch& watch,
               std::function<void()> on_commit);

  /// Returns true at the end of the range or after a signal, and false if the topics need a new plan.
  [[nodiscard]] bool run();

 private:
  using clock = std::chrono::steady_clock;

  /// Where the polled records of one source partition go.
  struct destination {
    /// Null if the records are dropped.
    topic_copy* topic = nullptr;
    partition_copy* part = nullptr;
    /// The ends of the topic's range. Null with --follow.
    reading_limits* limits = nullptr;
  };

  /// `planned_at`: a time before the plan's offsets were looked up.
  void watch_tombstones(timestamp_ms planned_at);
  void assign();
  /// Lets the partitions of a compacted topic be read beyond their planned ends; see compacted_ends.
  void extend_after_gaps(topic_copy& topic);
  [[nodiscard]] bool is_finished() const noexcept { return !job_.options.follows && limits_.empty(); }
  void read();
  void handle(const error& failure);
  void copy(const records& batch);
  [[nodiscard]] destination destination_of(const topic_partition& where);
  void copy(const record_view& record, const destination& to);
  /// Commits the records that were read so far, and reports the topic's findings. Returns whether it is still copied.
  [[nodiscard]] bool survives_findings(topic_copy& topic);
  /// Commits the records that were read so far, and then stops copying the topic because of `cause`.
  void give_up(topic_copy& topic, const std::string& cause);
  /// Advances the progress past offsets without a record to copy. Returns false if that ends the topic instead.
  [[nodiscard]] bool advance(topic_copy& topic, std::int32_t partition, std::int64_t next);
  /// Advances each partition's progress (`page.next`) to the consumer's position, past offsets without a committed
  /// record. The progress passes neither the end of the range nor a record that was left out as outside the range. All
  /// polled records must have been passed to copy().
  void note_positions();
  /// Stops fetching the partitions that have reached their ends, and removes the topic from `limits_` once all its
  /// partitions have.
  void pause_finished(const std::string& topic);
  /// Waits until `window_` allows more unacknowledged bytes. Commits instead if a commit becomes due or a signal
  /// arrives.
  void make_room();
  [[nodiscard]] bool is_commit_due() const;
  void commit();
  void check_clusters();

  copy_job& job_;
  topic_claims& claims_;
  schema_comparison& schemas_;
  cluster_watch& watch_;
  const std::function<void()> on_commit_;
  writer_set writers_;
  consumer reader_;
  /// The ends of the range, for each source topic that is not finished. Empty with --follow.
  std::map<std::string, reading_limits> limits_;
  compacted_ends compacted_;
  send_window window_;
  size_comparison sizes_;
  std::size_t ended_count_ = 0;
  bool needs_plan_ = false;
  /// When the last poll returned.
  timestamp_ms polled_at_ = 0;

  /// The approximate size in bytes, and the number, of the records that were added since the last commit.
  std::uint64_t open_memory_ = 0;
  std::uint64_t open_records_ = 0;
  /// When `open_memory_` reaches this value, the send window may be full, and make_room() is called.
  std::uint64_t full_at_ = send_window::least;
  /// When records last came faster than they could be sent.
  clock::time_point backlog_at_ = {};
  clock::duration busy_interval_ = {};
  clock::time_point committed_at_ = clock::now();
  clock::time_point checked_at_ = clock::now();
  /// When --rate allows the next poll.
  clock::time_point read_at_ = clock::now();
};

}  // namespace kafka::cli::copying
