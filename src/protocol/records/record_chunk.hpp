// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include <kafka/record.hpp>
#include <kafka/types.hpp>

#include "protocol/records/lazy_table.hpp"
#include "protocol/records/record_batch_reader.hpp"

namespace kafka::client {

/// Records of one batch, checked and decompressed, as poll returns them. The public `records` consists of these.
struct record_chunk {
  std::shared_ptr<const std::string> topic;
  std::int32_t partition = 0;
  std::int32_t leader_epoch = -1;
  kafka::timestamp_type timestamp_type = kafka::timestamp_type::create_time;
  /// Owns the bytes that the cursor and all views borrow from.
  protocol::batch_records data;
  /// At the first of `count` records.
  protocol::record_cursor cursor;
  std::size_t count = 0;
  /// The fetched size of the whole batch; 0 for the rest of a batch that an earlier poll returned in part.
  std::size_t fetched_bytes = 0;

  /// Filled only once there are views.
  protocol::lazy_table<header> headers;

  /// Drops the first records. `dropped` must not exceed `count`.
  void skip(std::size_t dropped) noexcept {
    cursor.skip_checked(dropped);
    count -= dropped;
  }

  /// Constructs views of the next `wanted` records in `out`, and advances `walk`, which began as a copy of `cursor`.
  /// The chunk must neither move nor change while the views are in use.
  void decode(protocol::record_cursor& walk, std::size_t wanted, record_view* out) const noexcept;
};

}  // namespace kafka::client
