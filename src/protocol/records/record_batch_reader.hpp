// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>

#include <kafka/error.hpp>
#include <kafka/record.hpp>

#include "base/buffer_pool.hpp"
#include "base/shared_bytes.hpp"
#include "protocol/records/record_batch_format.hpp"
#include "protocol/records/record_cursor.hpp"

namespace kafka::protocol {

/// The limits for data from an untrusted peer.
struct read_limits {
  /// The most bytes one batch may decompress to; more is limit_exceeded.
  std::size_t decompressed_bytes_max = 128U << 20U;
  /// Accept what Kafka's own reader accepts, although no valid log contains it: more records than the batch has
  /// offsets, offsets beyond 64 bits (which wrap), bytes in a batch without records, an incomplete message inside a
  /// compressed one (which is dropped), wrong offset deltas (which are kept). For tools that must agree with Kafka.
  bool lenient = false;
  /// False: the CRC of a format 2 batch is taken to be right.
  bool checks_crc = true;
};

/// The records of one batch, decompressed. Owns its bytes (shares them with the fetched set when they were not
/// compressed), so that cursors and records may borrow from it. Cheap to copy.
class batch_records {
 public:
  batch_records() noexcept = default;

  /// A cursor at the first record; valid while these bytes (or a copy of this object) live.
  [[nodiscard]] record_cursor cursor() const noexcept { return cursor_; }
  /// The bytes that the records borrow from. Memory budgets count their `pinned_bytes()`.
  [[nodiscard]] const shared_bytes& bytes() const noexcept { return bytes_; }
  [[nodiscard]] const batch_description& description() const noexcept { return description_; }
  /// For records that were copied out of a fetched batch.
  void describe_as(const batch_description& fetched) noexcept { description_ = fetched; }
  /// Reads all records once. If this returns no error, cursors cannot fail.
  [[nodiscard]] error check() const;

 private:
  friend class record_batch;
  shared_bytes bytes_;
  record_cursor cursor_;
  batch_description description_;
};

/// One batch of a set. Its frame and CRC are right. Shares the set's bytes.
class record_batch {
 public:
  record_batch() noexcept = default;

  /// For format 0 and 1: base_offset is the message's own offset, which for a compressed one is its last record's, and
  /// record_count is 0 (unknown).
  [[nodiscard]] const record_batch_header& header() const noexcept { return header_; }
  [[nodiscard]] std::int64_t base_offset() const noexcept { return header_.base_offset; }
  [[nodiscard]] std::int64_t last_offset() const noexcept { return header_.last_offset(); }
  [[nodiscard]] std::int64_t next_offset() const noexcept { return header_.next_offset(); }
  /// The batch's bytes, header included.
  [[nodiscard]] const shared_bytes& bytes() const noexcept { return bytes_; }
  /// Where the batch begins in its set.
  [[nodiscard]] std::size_t position() const noexcept { return position_; }

  /// Returns the records in `out`, decompressed into a buffer of `pool` if necessary. Errors: corrupt_batch,
  /// limit_exceeded, unsupported_feature (a codec not built in, or unknown). This is the expensive step; it may run on
  /// another thread.
  [[nodiscard]] error open(buffer_pool& pool, batch_records& out) const;

 private:
  friend class record_batch_reader;
  [[nodiscard]] error open_messages(buffer_pool& pool, batch_records& out) const;

  record_batch_header header_;
  shared_bytes bytes_;
  std::size_t position_ = 0;
  read_limits limits_;
};

/// Why a batch could not be read, and which offsets it claims to have. So a consumer can report the batch and skip it.
struct batch_failure {
  error reason;
  /// From the batch itself, so it may be wrong if the CRC is. -1 if even the frame is not valid.
  std::int64_t base_offset = -1;
  std::int64_t next_offset = -1;
  std::size_t position = 0;
  /// 0 if even the frame is not valid. Then nothing after it can be read.
  std::size_t size = 0;
};

/// Walks the batches of a record set as Fetch returns it: any number of batches, of any format, the last one often cut
/// off.
///
///     record_batch_reader reader(set);
///     for (auto step = reader.next(); step != batch_step::end; step = reader.next()) {
///       if (step == batch_step::failed) return report(reader.failure());   // or go on, past the bad batch
///       use(reader.batch());
///     }
class record_batch_reader {
 public:
  enum class step : std::uint8_t {
    batch,   ///< batch() is the next one: complete, and its CRC is right.
    failed,  ///< failure() describes a batch that cannot be read. The next call continues behind it.
    end,     ///< There is no complete batch left.
  };

  explicit record_batch_reader(shared_bytes set, read_limits limits = {}) noexcept;

  [[nodiscard]] step next();
  [[nodiscard]] const record_batch& batch() const noexcept { return batch_; }
  [[nodiscard]] const batch_failure& failure() const noexcept { return failure_; }

  /// The size of all complete batches so far. If it is less than the set's size at the end, the last batch is cut off.
  /// If it is also 0, that batch was larger than the fetch allowed.
  [[nodiscard]] std::size_t valid_bytes() const noexcept { return position_; }

 private:
  [[nodiscard]] step fail(std::size_t size, error reason);
  [[nodiscard]] step next_batch(std::size_t size);
  [[nodiscard]] step next_message(std::size_t size);

  shared_bytes set_;
  read_limits limits_;
  std::size_t position_ = 0;
  bool frame_lost_ = false;
  record_batch batch_;
  batch_failure failure_;
};

using batch_step = record_batch_reader::step;

}  // namespace kafka::protocol
