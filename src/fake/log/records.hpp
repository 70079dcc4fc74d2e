// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <vector>

#include <kafka/fake_cluster.hpp>

#include "base/buffer_pool.hpp"
#include "base/shared_bytes.hpp"
#include "base/time.hpp"
#include "fake/log/partition_log.hpp"
#include "protocol/records/record_batch_format.hpp"
#include "protocol/records/record_batch_reader.hpp"

namespace kafka::fake {

/// One batch of these records, without a producer; a timestamp of -1 becomes `now`.
[[nodiscard]] shared_bytes make_batch(const std::vector<fake_record>& records, wall_time now, buffer_pool& buffers,
                                      compression codec = compression::none);

/// The control batch that ends a transaction of this producer.
[[nodiscard]] shared_bytes make_marker(protocol::producer_stamp producer, bool committed, wall_time now,
                                       buffer_pool& buffers);

/// Calls `visit` for each batch below `limit`, in order, until it returns false.
template <class Visit>
void for_each_batch(const partition_log& log, std::int64_t limit, Visit&& visit) {
  for (std::int64_t offset = log.start_offset(); offset < limit;) {
    protocol::record_batch_reader reader(log.read(offset, limit, SIZE_MAX, true));
    if (reader.next() != protocol::batch_step::batch) return;
    do {
      if (!visit(reader.batch())) return;
      offset = reader.batch().next_offset();
    } while (reader.next() == protocol::batch_step::batch);
  }
}

/// Appends the records of a batch from offset `from` on; none of a control batch.
void append_records(const protocol::record_batch& batch, std::int64_t from, buffer_pool& buffers,
                    std::vector<fake_record>& out);

/// All records of a log, except those in control batches.
[[nodiscard]] std::vector<fake_record> read_records(const partition_log& log, buffer_pool& buffers);

}  // namespace kafka::fake
