// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <kafka/admin.hpp>

#include "bench/program/load/plan.hpp"

namespace kafka::bench {

/// How much more a run may write. `written` is the size of all batches that this process has sent.
///
/// Each disk with a replica of the run must keep a share of the space that was free at first. Until its broker reports
/// again, every written byte is assumed to be on it. So no skew can overfill it, and what retention frees counts too.
/// Deleting records would not help a short run: brokers free only whole segments, and minutes later.
class disk_budget {
 public:
  static constexpr double unlimited = std::numeric_limits<double>::infinity();

  /// `directories` is what the brokers have reported before the load.
  disk_budget(const workload& load, const std::vector<run_topic>& topics,
              const std::vector<log_directory>& directories);

  /// `written` is as of the time of the request.
  void update(const std::vector<log_directory>& directories, double written);
  [[nodiscard]] bool watches_disks() const noexcept { return !disks_.empty(); }
  /// The bytes that this process can safely write. May be negative.
  [[nodiscard]] double room(double written) const;
  /// The bytes that it can write if they spread evenly over the partitions.
  [[nodiscard]] double expected_room(double written) const;
  /// The highest budget in bytes that the disks could hold, for all processes together.
  [[nodiscard]] double largest_possible() const;
  /// The limit that is closest, for people.
  [[nodiscard]] std::string limit_text(double written) const;

 private:
  struct disk {
    double free_at_first = 0;
    double free = 0;
    double written_before = 0;
    /// Of the run's partitions.
    double share = 1;
  };

  [[nodiscard]] double room_on(const disk& one, double written, double share = 1) const;

  std::set<std::string> topics_;
  double partitions_ = 0;
  double processes_;
  double free_share_;
  /// For all processes together.
  double bytes_max_ = unlimited;
  /// By broker and path.
  std::map<std::pair<std::int32_t, std::string>, disk> disks_;
};

}  // namespace kafka::bench
