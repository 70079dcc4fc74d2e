// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <vector>

#include "protocol/messages/fetch.hpp"
#include "protocol/records/record_batch_reader.hpp"

namespace kafka::client {

/// Removes control batches and batches of aborted transactions from the result of one read_committed fetch (KIP-98).
/// `aborted` is sorted here, because not every broker sorts it. Each Fetch response lists all aborted transactions that
/// overlap it, even those that began earlier. So nothing is remembered between responses. That matters because
/// compaction may remove the end of a transaction in the meantime.
class aborted_filter {
 public:
  explicit aborted_filter(std::vector<protocol::fetch_response::aborted_transaction> aborted);
  /// Whether the user gets the records of this batch.
  [[nodiscard]] bool keeps(const protocol::record_batch& batch);

 private:
  std::vector<protocol::fetch_response::aborted_transaction> aborted_;
  std::size_t next_ = 0;
  std::set<std::int64_t> open_;  // producers in the middle of an aborted transaction
};

}  // namespace kafka::client
