// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>
#include <vector>

#include "client/share/acknowledgement.hpp"
#include "client/share/opened_batches.hpp"
#include "client/share/share_lease.hpp"
#include "protocol/messages/share_records.hpp"

namespace kafka::client {

/// The offsets that one response has acquired in one partition. Each offset is either in `records` or in
/// `without_records`, unless the acquired ranges are malformed.
struct acquisition {
  std::shared_ptr<const share_lease::origin> from;
  std::vector<leased_chunk> records;
  /// Offsets without a readable record, which the client acknowledges itself.
  std::vector<acknowledged_span> without_records;
  std::vector<error> problems;
};

/// Decompresses and validates the batches. The batches may also contain records that this member has not acquired.
[[nodiscard]] acquisition read_acquisition(protocol::share_fetch_response::partition& fetched,
                                           std::shared_ptr<const share_lease::origin> from,
                                           protocol::read_limits limits, const opened_batches& opened);

}  // namespace kafka::client
