// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <string>
#include <vector>

#include "cli/commands/copy/copy_job.hpp"

namespace kafka::cli::copying {

/// Commits the translated offsets of the named groups in the target cluster. A group is moved in all its copied
/// partitions or in none, and never backwards.
class group_mover {
 public:
  /// `job` must outlive this.
  explicit group_mover(copy_job& job) : job_(job) {}

  /// Says before the copy which groups could not be moved as they are now.
  void preview();
  /// Moves the groups whose offsets have changed since the last call. All pages must be committed. Returns a finding
  /// for each group that cannot be moved.
  [[nodiscard]] findings move();

 private:
  struct group_position {
    const topic_copy* topic;
    const partition_copy* part;
    group_offset source;
    group_offset target;
  };
  using group_positions = std::vector<group_position>;

  // These throw std::runtime_error or kafka::error with the reason why the group stays as it is.
  [[nodiscard]] group_positions positions_of(const std::string& group);
  void check_copied(const group_positions& positions, bool is_preview);
  void translate(group_positions& positions);
  void skip_to_records(const std::string& group, group_positions& positions);
  void commit(const std::string& group, const group_positions& positions);
  void move(const std::string& group);

  copy_job& job_;
  /// The source offsets with which each group was last moved.
  std::map<std::string, std::map<topic_partition, std::int64_t>> moved_;
};

}  // namespace kafka::cli::copying
