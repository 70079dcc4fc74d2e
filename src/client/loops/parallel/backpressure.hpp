// SPDX-License-Identifier: Apache-2.0
// How many records a parallel loop polls, and which partitions it suspends because they would crowd out the others.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "client/progress/key_schedule.hpp"

namespace kafka::client {

/// The approximate limits on the records in a key_schedule.
struct backpressure {
  /// Records that are not finished.
  std::size_t records_max = 0;
  /// Those among them that a handler could start now.
  std::size_t ready_max = 0;
  /// The memory that they keep alive.
  std::size_t bytes_max = 0;
  /// The number of assigned partitions, at least 1.
  std::size_t partitions = 1;

  /// How many records to poll, if memory allows.
  [[nodiscard]] std::size_t poll_size(const key_schedule& schedule) const noexcept {
    // Smaller polls would cost too much per record, because each poll looks at all partitions.
    const std::size_t least = std::max<std::size_t>(64, partitions);
    // The handlers have enough to do, and a small schedule stays in the processor's cache.
    if (schedule.ready() >= ready_max) return std::max(least, ready_max / partitions);
    // Room is scarce, so one partition must not get all of it.
    if (2 * schedule.all().records >= records_max) return std::max(least, records_max / (4 * partitions));
    return std::max(least, records_max / 2);
  }

  /// Each poll looks at all partitions, so the application's limit counts once for every 500 of them. Otherwise the
  /// cost of a record would grow with their number.
  [[nodiscard]] std::size_t poll_size_max(std::size_t poll_records_max) const noexcept {
    constexpr std::size_t partitions_per_limit = 500;
    const std::size_t factor = std::max<std::size_t>(partitions / partitions_per_limit, 1);
    return std::min(poll_records_max, SIZE_MAX / factor) * factor;
  }

  /// Whether a partition must be suspended. It may use any room that is free. Once the ready records, the unfinished
  /// ones or their bytes reach a limit, it must not have more than its equal share of that.
  [[nodiscard]] bool exceeds_share(const key_schedule& schedule, key_schedule::queue_id queue,
                                   bool is_suspended) const noexcept {
    const key_schedule::load& own = schedule.of(queue);
    const std::size_t waiting = own.records - schedule.taken(queue);
    if (waiting == 0) return false;

    // A suspended partition must fall to half its share, so that it is not suspended and resumed with each record.
    const std::uint64_t weight = is_suspended ? 2 : 1;
    const auto exceeds = [&](std::uint64_t of_all, std::uint64_t of_partition, std::size_t limit) {
      if (weight * of_all < limit) return false;
      return weight * of_partition * partitions >= limit;
    };
    if (exceeds(schedule.ready(), schedule.ready(queue), ready_max)) return true;
    if (exceeds(schedule.all().records, 2 * waiting, records_max / 2)) return true;
    return exceeds(schedule.all().bytes, own.bytes, bytes_max / 2);
  }
};

}  // namespace kafka::client
