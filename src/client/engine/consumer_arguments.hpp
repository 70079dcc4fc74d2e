// SPDX-License-Identifier: Apache-2.0
// Checks the arguments of a consumer's calls. Each function returns invalid_argument for values that no broker could
// accept, or that a broker would misinterpret: on the wire, negative numbers have special meanings.
#pragma once

#include <span>
#include <string>
#include <vector>

#include <kafka/consumer.hpp>
#include <kafka/error.hpp>
#include <kafka/group.hpp>
#include <kafka/record.hpp>

#include "group/offsets.hpp"

namespace kafka::client {

[[nodiscard]] error check_topics(const std::vector<std::string>& topics);
[[nodiscard]] error check_partitions(std::span<const topic_partition> partitions);
[[nodiscard]] error check_position(const topic_partition& partition, position from);

/// Validates `offsets`, and adds them to `out` in the form that a commit needs.
[[nodiscard]] error positions_of(std::span<const group_offset> offsets, group::offsets::positions& out);

/// Where the records of each partition end: the offsets to commit when all of them are processed.
[[nodiscard]] group::offsets::positions ends_of(const records& processed);

}  // namespace kafka::client
