// SPDX-License-Identifier: Apache-2.0
// The judge of consumer groups: what members handled, and what the group committed.
#pragma once

#include <map>
#include <mutex>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <kafka/record.hpp>

#include "random/consuming/history.hpp"

namespace kafka::test {

/// Thread-safe. Members have numbers.
class handled_records {
 public:
  static constexpr const char* group = "workers";

  /// Watches the cluster's OffsetCommit requests.
  handled_records(fake_cluster& cluster, const history& written);
  ~handled_records() { cluster_.remove_control(control_); }

  /// `polls`: the member gets all records from the committed offset on, whatever was processed beyond it.
  void assigned(int member, bool polls, const std::vector<topic_partition>& partitions);
  void released(int member, const std::vector<topic_partition>& partitions);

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
    std::map<int, ownership> owners;
    std::map<std::string, last_value> table;
    /// Keys whose handlers run now, with the serial of their ownership.
    std::set<std::pair<int, std::string>> busy;
    /// The serial of an ownership, and the number of a record that was processed under it.
    std::set<std::pair<int, int>> handled;
    /// Record numbers by offset. Includes records that were compacted since, which a member may already have fetched.
    std::map<std::int64_t, int> numbers;
    /// When all records below which offset were processed.
    std::vector<std::pair<millis, std::int64_t>> progress;
  };

  void judge_commit(const std::string& request);
  /// The offset of the first of these records that is not processed.
  [[nodiscard]] std::optional<std::int64_t> first_open(const std::vector<fake_record>& log) const;

  fake_cluster& cluster_;
  const history& history_;
  std::mutex mutex_;
  std::map<std::int32_t, partition_state> partitions_;
  std::set<int> processed_;
  fake_cluster::control_id control_;
};

}  // namespace kafka::test
