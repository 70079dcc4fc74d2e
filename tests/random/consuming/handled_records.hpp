// SPDX-License-Identifier: Apache-2.0
// The judge of consumer groups: what members handled, and what the group committed.
#pragma once

#include <map>
#include <mutex>
#include <set>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include <kafka/record.hpp>

#include "random/consuming/history.hpp"

namespace kafka::test {

/// Thread-safe. Members have numbers.
class handled_records {
 public:
  static constexpr const char* group = "workers";

  /// A member that asks for the offset at this time gets its response only after `slow_query_time`.
  static constexpr timestamp_ms slow_query = 777;
  static constexpr millis slow_query_time = 1s;

  /// Watches the cluster's OffsetCommit requests.
  handled_records(program_cluster& cluster, const history& written);
  ~handled_records() {
    cluster_.remove_control(control_);
    cluster_.remove_control(query_control_);
  }

  /// `polls`: the member gets all records from the committed offset on, whatever was processed beyond it.
  void assigned(int member, bool polls, const std::vector<topic_partition>& partitions);
  void released(int member, const std::vector<topic_partition>& partitions);
  /// A number that differs for each assignment of the partition. 0: the member does not own it.
  [[nodiscard]] int ownership_of(int member, std::int32_t partition);
  [[nodiscard]] bool has_owners_for_all();

  /// Call this before a seek, or before a batch fails: records may come again, and commits may fall to `offset`.
  void goes_back(int member, std::int32_t partition, std::int64_t offset);
  /// The records that the member has processed so far may come once more.
  void forget_handled(int member);
  /// For seeks after which the application itself may overwrite a key with an older value.
  void excuse_key_order(std::int32_t partition);
  /// A handler of run_parallel is about to seek to its record. That goes back to the first record that is unfinished
  /// now, although another thread may finish and commit it before the seek returns.
  void retries_in_parallel(int member, std::int32_t partition);
  [[nodiscard]] std::optional<std::int64_t> first_unprocessed(std::int32_t partition);

  /// Runs `work` as the handler of the record, which counts as processed unless `work` throws.
  void handle(int member, const record_view& record, const std::function<void()>& work);

  /// For a healthy cluster, from time to time: commits follow the work of a partition's first owner.
  void judge_commit_lag();
  /// When the group has committed the ends of all partitions.
  void judge_end();

 private:
  /// One member's ownership of one partition.
  struct ownership {
    int serial = 0;
    bool polls = false;
    std::optional<std::int64_t> committed_before = {};
    bool has_gone_back = false;
  };
  struct last_value {
    int number = -1;
    int member = 0;
    ownership under = {};
    /// No client can keep this value from being an old one.
    bool is_excused = false;
  };
  struct partition_state {
    int ownerships = 0;
    /// The group's offset when it was last checked.
    std::int64_t committed = -1;
    /// The offset of the commit that came then, if it was late.
    std::optional<std::int64_t> late_offset;
    /// The lowest offset that a member went back to.
    std::int64_t lowest_seek = INT64_MAX;
    bool keeps_key_order = true;
    std::map<int, ownership> owners;
    std::map<std::string, last_value> table;
    /// Keys whose handlers run now, with the serial of their ownership.
    std::set<std::pair<int, std::string>> busy;
    /// The serial of an ownership, and the number of a record that was processed under it.
    std::set<std::pair<int, int>> handled;
    /// The serial of an ownership, and the offset of a record that was processed under it.
    std::set<std::pair<int, std::int64_t>> handled_offsets;
    /// Record numbers by offset. Includes records that were compacted since, which a member may already have fetched.
    std::map<std::int64_t, int> numbers;
    /// When all records below which offset were processed.
    std::vector<std::pair<millis, std::int64_t>> progress;
  };

  /// Whether the request has waited on a connection that its client has given up because of a fault, and not because of
  /// a call's timeout. docs/failures.md allows it to rewind the offset. Call it once for each commit.
  [[nodiscard]] bool is_late(const fake_request& commit);
  void judge_commit(const std::string& request, bool is_late);
  /// Judges the effect of the previous commit, because the coordinator may have rejected it.
  void judge_fall(std::int32_t partition, std::optional<std::int64_t> late_offset);
  /// The offset of the first of these records that is not processed.
  [[nodiscard]] std::optional<std::int64_t> first_open(const std::vector<fake_record>& log) const;

  program_cluster& cluster_;
  const history& history_;
  std::mutex mutex_;
  std::map<std::int32_t, partition_state> partitions_;
  std::set<int> processed_;
  /// By client id: the connection of its last commit. Only for the cluster's thread.
  std::map<std::string, std::uint64_t> commit_connections_;
  /// Those that have carried a slow query. Only for the cluster's thread.
  std::set<std::uint64_t> query_connections_;
  /// The partition and offset that each thread has handled last. Its client may not know that yet.
  std::map<std::thread::id, std::pair<std::int32_t, std::int64_t>> last_handled_;
  fake_cluster::control_id control_;
  fake_cluster::control_id query_control_;
};

}  // namespace kafka::test
