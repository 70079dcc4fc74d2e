// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <memory>

#include "base/buffer_pool.hpp"
#include "client/config/work_outlet.hpp"
#include "protocol/messages/share_records.hpp"
#include "protocol/records/record_batch_reader.hpp"

namespace kafka::client {

/// The compressed batches of one ShareFetch response, which the client's strand and its worker threads decompress
/// together. Other consumers decompress ahead of the polls. A share consumer cannot, because it fetches on behalf of a
/// poll that is already waiting.
class opened_batches {
 public:
  /// If the response has enough compressed data, posts tasks to the workers, and decompresses batches on this thread
  /// too. It waits only for the batches that a worker has already begun, and so not for workers that are busy
  /// elsewhere.
  opened_batches(const protocol::share_fetch_response& response, protocol::read_limits limits, buffer_pool& pool,
                 const work_outlet& workers);
  opened_batches(const opened_batches&) = delete;
  opened_batches& operator=(const opened_batches&) = delete;
  ~opened_batches();

  /// Returns the records of any batch of the response in `out`, as record_batch::open does. A batch that the
  /// constructor has decompressed is not decompressed again.
  [[nodiscard]] error open(const protocol::record_batch& batch, protocol::batch_records& out) const;

 private:
  struct work;

  buffer_pool& pool_;
  /// Null if no batches were passed to workers.
  std::shared_ptr<work> work_;
};

}  // namespace kafka::client
