// SPDX-License-Identifier: Apache-2.0
#include "bench/program/load/disk_budget.hpp"

#include <algorithm>

#include "bench/program/units.hpp"

namespace kafka::bench {
namespace {

constexpr double blind_search_bytes = 10e9;
/// Even a size that the user has chosen must not fill a disk.
constexpr double free_share_with_size = 0.9;

bool tells_free_space(const log_directory& directory) {
  return !directory.failure && directory.total_bytes > 0 && directory.free_bytes >= 0;
}

}  // namespace

disk_budget::disk_budget(const workload& load, const std::vector<run_topic>& topics,
                         const std::vector<log_directory>& directories)
    : processes_(static_cast<double>(load.processes)),
      free_share_(load.disk_bytes != 0 ? free_share_with_size : load.disk_share) {
  for (const run_topic& each : topics) {
    topics_.insert(each.name);
    partitions_ += each.partitions;
  }
  update(directories, 0);
  if (load.pace == pace::search && (disks_.empty() || !std::ranges::all_of(directories, tells_free_space)))
    bytes_max_ = blind_search_bytes;
  if (load.disk_bytes != 0) bytes_max_ = static_cast<double>(load.disk_bytes);
}

void disk_budget::update(const std::vector<log_directory>& directories, double written) {
  for (const log_directory& each : directories) {
    if (!tells_free_space(each)) continue;
    const auto replicas = std::ranges::count_if(
        each.replicas, [this](const stored_replica& one) { return topics_.contains(one.partition.topic); });
    if (replicas == 0) {
      disks_.erase({each.broker, each.path});
      continue;
    }
    const auto free = static_cast<double>(each.free_bytes);
    disk& known = disks_.try_emplace({each.broker, each.path}, disk{.free_at_first = free}).first->second;
    known = {known.free_at_first, free, written, static_cast<double>(replicas) / partitions_};
  }
}

double disk_budget::room_on(const disk& one, double written, double share) const {
  return (one.free - one.free_at_first * (1 - free_share_)) / processes_ / share - (written - one.written_before);
}

double disk_budget::room(double written) const {
  double least = bytes_max_ / processes_ - written;
  for (const auto& [name, one] : disks_) least = std::min(least, room_on(one, written));
  return least;
}

double disk_budget::expected_room(double written) const {
  double least = bytes_max_ / processes_ - written;
  for (const auto& [name, one] : disks_) least = std::min(least, room_on(one, written, one.share));
  return least;
}

double disk_budget::largest_possible() const {
  double least = unlimited;
  for (const auto& [name, one] : disks_) least = std::min(least, one.free_at_first * free_share_with_size / one.share);
  return least;
}

std::string disk_budget::limit_text(double written) const {
  const auto fullest =
      std::ranges::min_element(disks_, {}, [&](const auto& each) { return room_on(each.second, written); });
  if (fullest != disks_.end() && room_on(fullest->second, written) < bytes_max_ / processes_ - written) {
    return number_text(free_share_ * 100) + "% of the " + bytes_text(fullest->second.free_at_first) +
           " that were free on broker " + std::to_string(fullest->first.first);
  }
  return (bytes_max_ == unlimited ? "none" : bytes_text(bytes_max_)) +
         (disks_.empty() ? "; the brokers do not report their free space" : "");
}

}  // namespace kafka::bench
