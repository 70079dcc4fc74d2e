// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <vector>

#include "client/share/share_lease.hpp"
#include "protocol/messages/share_records.hpp"

namespace kafka::client {

/// Offsets, both ends included, and what is said of them.
struct acknowledged_span {
  std::int64_t first = 0;
  std::int64_t last = 0;
  acknowledged what{};
};

/// What a response has acquired of one partition. Each acquired offset is in a lease or answered, unless the ranges
/// themselves are malformed.
struct acquisition {
  std::shared_ptr<const share_lease::origin> from;
  std::vector<leased_chunk> records;
  /// Offsets that have nothing for the user.
  std::vector<acknowledged_span> answered;
  std::vector<error> problems;
};

/// Decompresses and checks the batches, which may have records of other members, too.
[[nodiscard]] acquisition read_acquisition(protocol::share_fetch_response::partition& fetched,
                                           std::shared_ptr<const share_lease::origin> from,
                                           protocol::read_limits limits, buffer_pool& pool);

}  // namespace kafka::client
