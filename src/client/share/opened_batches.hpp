// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>

#include "base/buffer_pool.hpp"
#include "client/config/work_outlet.hpp"
#include "protocol/messages/share_records.hpp"
#include "protocol/records/record_batch_reader.hpp"

namespace kafka::client {

/// The compressed batches of one ShareFetch response, which the strand and the workers decompress together. A poll is
/// waiting for them and their locks are running, so there is nothing to do ahead, as there is for other consumers.
class opened_batches {
 public:
  /// Does what no worker has begun, and waits for the rest. So it takes no longer if the workers are busy.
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
  /// Null if nothing was handed over.
  std::shared_ptr<work> work_;
};

}  // namespace kafka::client
