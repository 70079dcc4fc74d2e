// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <set>
#include <string>

#include "cli/commands/copy/group_mover.hpp"
#include "cli/commands/copy/lag_trend.hpp"

namespace kafka::cli::copying {

/// What a run looks at every few seconds, between two transactions.
class cluster_watch {
 public:
  /// The arguments must outlive this.
  cluster_watch(copy_job& job, group_mover& groups) : job_(job), groups_(groups) {}

  /// Checks the topics and, when following, the lag and other writers, and moves the groups. Returns whether there are
  /// new topics or partitions to follow.
  [[nodiscard]] bool check();
  /// Selects the new topics that match the pattern, or warns about them. Returns whether it has selected any.
  bool find_new_topics();
  /// The matching topics that are not copied.
  [[nodiscard]] const std::set<std::string>& left_out() const noexcept { return left_out_; }

 private:
  /// The end offsets of the copied partitions that have a leader.
  [[nodiscard]] std::map<topic_partition, std::int64_t> ends_in(copy_cluster& cluster);
  void check_lag();

  copy_job& job_;
  group_mover& groups_;
  lag_trend trend_;
  std::set<std::string> left_out_;
};

}  // namespace kafka::cli::copying
