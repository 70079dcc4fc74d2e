// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>

namespace kafka::test {

constexpr const char* group_name = "group";
constexpr const char* letter_topic = "letters";
/// Of the failure policy.
constexpr int attempts_max = 3;

/// Writes the input topics, learns what applications do with their records, and checks the guarantees that hold at
/// every moment. Thread-safe.
class journal {
 public:
  /// The key of a record is its offset modulo this.
  static constexpr std::size_t key_count = 3;

  /// `is_parallel`: only records with the same key must be processed in order. `letters_are_outputs`: they are
  /// written in transactions, so later records do not wait for them.
  journal(fake_cluster& cluster, bool is_parallel, bool letters_are_outputs, fake_topic_options topics);

  // --- what happens to the topics

  /// From now on, the topics are in this cluster, which has copies of their records.
  void move_to(fake_cluster& cluster);
  [[nodiscard]] fake_cluster& cluster() const { return *cluster_; }
  /// Creates the topic, or adds partitions to it.
  void grow(const std::string& topic, std::int32_t partitions);
  void delete_topic(const std::string& topic);
  void append(const topic_partition& partition, int count, timestamp_ms time = -1);
  void append_to_all(int count);
  /// Fills `count` offsets of each partition with a transaction of `writer` and the marker that aborts it.
  void append_aborted(const std::vector<topic_partition>& partitions, int count, producer& writer);
  /// Fills an empty partition with a record for each character, and lets compaction remove those with a '-'.
  void append_compacted(const topic_partition& partition, std::string_view layout);
  /// Adds a record for each character. These have one busy key: `.` is good, `f` fails until its last attempt, `w`
  /// meets more outages than there are attempts, `p` always fails, and `m` is malformed. `o`, `F` and `P` are like `.`,
  /// `f` and `p`, with a key of their own.
  void append_planned(const topic_partition& partition, std::string_view plan);
  /// Lets `node` become the leader with a log that ends at `end`.
  void truncate(const topic_partition& partition, std::int32_t node, std::int64_t end);
  [[nodiscard]] std::vector<topic_partition> partitions_of(const std::vector<std::string>& topics) const;
  [[nodiscard]] std::int64_t end_of(const topic_partition& partition) const;

  // --- what is expected

  /// The topics whose records must be processed.
  void expect_topics(std::vector<std::string> topics);
  [[nodiscard]] std::vector<topic_partition> expected_partitions() const;
  /// The records before `offset` need not be processed.
  void excuse_before(const topic_partition& partition, std::int64_t offset);
  /// The records that exist now must not be processed.
  void declare_past();
  /// The application chooses to process this partition from `offset` on, even if that is in the past.
  void require_from(const topic_partition& partition, std::int64_t offset);
  /// This many further records may be processed again.
  void allow_repeats(std::size_t count = SIZE_MAX);
  void allow_rewinds();
  /// Creates the dead-letter topic.
  void expect_letters();
  /// docs/failures.md: a recreated topic may be read at the old position first, and then from its beginning.
  void allow_fetches_by_name();

  // --- what applications do

  /// An application starts reading the partition at the group's offset.
  void take_over(const topic_partition& partition);
  /// With manual assignment, that offset is looked up later, after any commit that is on its way.
  void assign(const topic_partition& partition);
  void begin(const topic_partition& partition, std::int64_t offset);
  /// Throws if the record is planned to fail now.
  void attempt(const topic_partition& partition, std::int64_t offset, std::string_view value);
  void finish(const topic_partition& partition, std::int64_t offset, std::string_view value);
  void reach_end(const topic_partition& partition, std::int64_t end);

  // --- what has happened

  /// The offset of the first record that must still be processed.
  [[nodiscard]] std::int64_t progress_of(const topic_partition& partition) const;
  [[nodiscard]] std::optional<std::int64_t> committed(const topic_partition& partition) const;
  /// The offsets of the records that were begun, in that order.
  [[nodiscard]] std::vector<std::int64_t> begun(const topic_partition& partition) const;
  /// How often the record that is now at this offset was processed, in any cluster.
  [[nodiscard]] int times_processed(const topic_partition& partition, std::int64_t offset) const;
  [[nodiscard]] int failures_of(const topic_partition& partition, std::int64_t offset) const;
  /// Reads the new dead letters, whose records then count as processed.
  void note_letters();
  /// Each of these describes the first expected partition that is behind, or is empty.
  [[nodiscard]] std::string unprocessed() const;
  [[nodiscard]] std::string uncommitted() const;
  [[nodiscard]] std::string unreported_end() const;
  /// Compares the committed offsets with the processed records, and with the offsets of the previous call. The journal
  /// calls this whenever a commit arrives.
  void check_commits();
  /// Each expected record must be among `outputs`, and none twice. Letters count as outputs.
  void check_outputs(const std::vector<std::string>& outputs) const;

 private:
  static constexpr const char* busy_key = "busy";

  struct entry {
    /// Unique, also among deleted records.
    std::string value;
    std::string key = {};
    int times_processed = 0;
    bool is_excused = false;
    bool is_past = false;
    bool is_aborted = false;
    /// As in append_planned.
    char fate = '.';
    int failures = 0;

    [[nodiscard]] bool is_hopeless() const { return fate == 'p' || fate == 'm'; }
  };
  struct partition_log {
    std::vector<entry> entries;
    std::size_t progress = 0;
    /// By key, if only the records of a key are ordered.
    std::map<std::string, std::size_t> highest_processed;
    std::vector<std::int64_t> begun;
    std::int64_t committed = -1;
    std::int64_t reported_end = -1;
    /// The group's offset when the latest owner got the partition.
    std::int64_t taken_over_at = -1;
    /// Offsets may refer to records that were replaced.
    bool is_replaced = false;
    bool is_truncated = false;
    std::chrono::steady_clock::time_point created_at = std::chrono::steady_clock::now();
    /// When an application last processed a record of the topic that this one has replaced.
    std::chrono::steady_clock::time_point old_record_at = created_at;
    /// The offset after the last such record in this partition, until a transaction has sent offsets for it.
    std::optional<std::int64_t> after_old_record;
    /// Offsets of that topic, from commits by name that the client could not have held back.
    std::set<std::int64_t> old_offsets;
    /// An application has started at such an offset, which may lie beyond the end.
    std::int64_t skipped_until = 0;
  };

  void write(const topic_partition& partition, const std::vector<fake_record>& records) const;
  /// The next record of the log, which this adds. Requires the lock.
  entry& add_entry(const topic_partition& partition);
  void note_lookup(const fake_request& lookup);
  void note_old_offsets(const fake_request& commit);
  /// These two require the lock.
  [[nodiscard]] bool may_be_read_twice(std::string_view value) const;
  /// The record at this offset is processed for the first time.
  void check_order(partition_log& log, std::size_t at) const;
  static void renumber(partition_log& log, const std::vector<fake_record>& copies);
  static void advance(partition_log& log);

  std::atomic<fake_cluster*> cluster_ = nullptr;
  bool is_parallel_;
  bool letters_are_outputs_;
  std::atomic<bool> has_letters_ = false;
  fake_topic_options topic_options_;
  /// Never held during a call of the cluster, whose thread takes it too.
  mutable std::mutex mutex_;
  std::map<topic_partition, partition_log> logs_;
  std::vector<std::string> expected_topics_;
  std::vector<std::string> deleted_topics_;
  /// Assigned manually since the last OffsetFetch for their topic.
  std::set<topic_partition> awaiting_lookup_;
  int appended_ = 0;
  std::size_t letters_noted_ = 0;
  std::size_t repeats_ = 0;
  std::size_t repeats_max_ = 0;
  bool allows_rewinds_ = false;
  bool allows_fetches_by_name_ = false;
};

}  // namespace kafka::test
