// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>

#include "base/buffer_pool.hpp"
#include "client/config/work_outlet.hpp"
#include "protocol/messages/share_records.hpp"
#include "protocol/records/record_batch_reader.hpp"

namespace kafka::client {

/// The compressed batches of one ShareFetch response, which the strand and the workers decompress together. Other
/// consumers decompress ahead of the polls. A share consumer cannot, because it fetches only when a poll is already
/// waiting.
class opened_batches {
 public:
  /// If the response is worth sharing with workers, decompresses the batches that no worker has begun, and waits for
  /// the others. Busy workers therefore cause no delay.
  opened_batches(const protocol::share_fetch_response& response, protocol::read_limits limits, buffer_pool& pool,
                 const work_outlet& workers);
  opened_batches(const opened_batches&) = delete;
  opened_batches& operator=(const opened_batches&) = delete;
  ~opened_batches();

  /// record_batch::open for any batch of the response.
  [[nodiscard]] error open(const protocol::record_batch& batch, protocol::batch_records& out) const;

 private:
  struct work;

  buffer_pool& pool_;
  /// Null if no batches were passed to workers.
  std::shared_ptr<work> work_;
};

}  // namespace kafka::client
