// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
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
  /// The same for a run that follows. It moves groups for only a moment, and the next call continues with the others.
  [[nodiscard]] findings move_some();

 private:
  struct group_position {
    const topic_copy* topic;
    const partition_copy* part;
    group_offset source;
    group_offset target;
  };
  using group_positions = std::vector<group_position>;

  /// What both clusters say about a group.
  struct group_view {
    std::string name;
    group_description in_source = {};
    group_description in_target = {};
    /// In the source. Only looked up if the group has no members there.
    group_offsets offsets = {};
  };

  /// Asks for all groups at once.
  [[nodiscard]] std::vector<group_view> look_up();
  [[nodiscard]] findings move_for(std::chrono::steady_clock::duration time);

  // These throw std::runtime_error or kafka::error with the reason why the group stays as it is.
  [[nodiscard]] group_positions positions_of(const group_view& group);
  void check_copied(const group_positions& positions, bool is_preview);
  void translate(group_positions& positions);
  static void check_other_records(const group_positions& positions);
  void skip_to_records(const std::string& group, group_positions& positions);
  void commit(const std::string& group, const group_positions& positions);
  void move(const group_view& group);

  copy_job& job_;
  /// The source offsets with which each group was last moved.
  std::map<std::string, std::map<topic_partition, std::int64_t>> moved_;
  /// The index of the group with which the next call begins.
  std::size_t next_ = 0;
};

}  // namespace kafka::cli::copying
