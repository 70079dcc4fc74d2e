// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "cli/commands/copy/copy_job.hpp"

namespace kafka::cli::copying {

using partition_offsets = std::map<topic_partition, std::int64_t>;

/// Replaces the source offsets of planned partitions with those at which a reader continues in the target, or with -1
/// if the progress topic has lost them.
[[nodiscard]] partition_offsets translated(copy_job& job, const partition_offsets& offsets);

/// Commits the translated offsets of the named groups in the target cluster. A group is moved in all its copied
/// partitions or in none, and never backwards.
class group_mover {
 public:
  /// `job` must outlive this.
  explicit group_mover(copy_job& job) : job_(job) {}

  /// For a cut-over: a group whose offsets change from now on is not moved. Consumers that assign partitions themselves
  /// commit without being members.
  void observe();
  /// Says before the copy which groups could not be moved as they are now. For a cut-over, these are findings.
  void preview(findings& found);
  /// Moves the groups whose offsets have changed since the last call. All pages must be committed. Returns a finding
  /// for each group that cannot be moved. A run that follows stops after a moment, and the next call continues with the
  /// other groups.
  [[nodiscard]] findings move();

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

  /// Whether the group's offsets for the copied topics differ from those of the first call.
  bool has_committed(const group_view& group);

  // These throw std::runtime_error or kafka::error with the reason why the group stays as it is.
  [[nodiscard]] group_positions positions_of(const group_view& group);
  void check_copied(const group_positions& positions, bool is_preview);
  void check_uncommitted(const std::string& group, const partition_offsets& committed);
  void translate(group_positions& positions);
  void check_ends(const group_positions& positions, const partition_spans& stable);
  void skip_to_records(const std::string& group, group_positions& positions);
  /// Drops the positions that the group already has in the target.
  void drop_reached(const std::string& group, group_positions& positions);
  /// Warns that a group will skip records, which a cut-over accepts only with --force.
  void allow_skipping(const std::string& text);
  void commit(const std::string& group, const group_positions& positions);
  void move(const group_view& group);

  copy_job& job_;
  std::map<std::string, partition_offsets> observed_;
  /// The source offsets with which each group was last moved.
  std::map<std::string, partition_offsets> moved_;
  /// The index of the group with which the next call begins.
  std::size_t next_ = 0;
};

}  // namespace kafka::cli::copying
