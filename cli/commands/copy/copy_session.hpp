// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>

#include "cli/commands/consume_plan.hpp"
#include "cli/commands/copy/copy_writer.hpp"
#include "cli/commands/copy/group_mover.hpp"
#include "cli/commands/copy/schema_comparison.hpp"
#include "cli/commands/copy/transaction_size.hpp"

namespace kafka::cli::copying {

/// Copies some topics, from their stored progress on. After an exception, a new session continues as a new run would.
class copy_session {
 public:
  /// Gets the number of records, and the size of their keys and values, after each commit.
  using commit_handler = std::function<void(std::uint64_t records, std::uint64_t bytes)>;

  /// Fences earlier runs, and stores the plan. The arguments must outlive this.
  copy_session(copy_job& job, std::span<topic_copy> topics, schema_comparison& schemas, group_mover& groups,
               commit_handler on_commit);

  /// Returns true at the end of the range or after a signal, and false if a followed source has new partitions.
  [[nodiscard]] bool run();

 private:
  using clock = std::chrono::steady_clock;

  void assign();
  [[nodiscard]] records poll();
  void copy(const records& batch);
  void copy(const record_view& record, copy_writer& writer, partition_copy& part);
  /// Moves the progress over offsets without a committed record. All polled records must have been copied.
  void note_positions();
  void commit();
  /// Checks the topics and, when following, moves the groups. Returns false if there are new partitions to follow.
  [[nodiscard]] bool check_clusters();

  copy_job& job_;
  schema_comparison& schemas_;
  group_mover& groups_;
  const commit_handler on_commit_;
  /// By source topic.
  std::map<std::string, copy_writer, std::less<>> writers_;
  consumer reader_;
  topics_limits limits_;
  transaction_size size_;
  findings found_;

  /// What was added since the last commit.
  struct {
    std::uint64_t records = 0;
    std::uint64_t bytes = 0;
    std::uint64_t memory = 0;
  } open_;
  clock::time_point committed_at_ = clock::now();
  clock::time_point check_at_ = clock::now();
};

}  // namespace kafka::cli::copying
