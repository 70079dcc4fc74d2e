// SPDX-License-Identifier: Apache-2.0
// The optimization behind reassignment plans. Topics, brokers and racks are numbered from 0.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace kafka::cli {

/// The brokers that one partition can choose from. No broker is in two of the lists.
struct broker_choice {
  std::size_t topic = 0;
  /// How many different brokers it needs. There must be that many to choose from.
  std::size_t count = 0;
  /// These are always chosen.
  std::vector<std::size_t> fixed = {};
  /// Choosing one of these is no change.
  std::vector<std::size_t> current = {};
  /// Choosing one of these is a change.
  std::vector<std::size_t> others = {};
  /// So is choosing any further broker with a number below this one.
  std::size_t any_below = 0;
};

/// Returns the brokers of each partition. `racks` has the rack of each broker. The result is optimal for these goals,
/// of which an earlier one always wins. "Even" means the least sum of squares.
///
/// 1. Each partition is spread evenly over the racks.
/// 2. Each topic is spread evenly over the brokers.
/// 3. So are all partitions together, including the `loads` that the brokers already have.
/// 4. There are few changes.
///
/// Pure. Memory grows with topics times brokers, and time about with partitions times brokers.
[[nodiscard]] std::vector<std::vector<std::size_t>> choose_brokers(std::span<const broker_choice> partitions,
                                                                   const std::vector<std::size_t>& racks,
                                                                   const std::vector<std::int32_t>& loads = {});

}  // namespace kafka::cli
