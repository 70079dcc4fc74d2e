// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include <kafka/error.hpp>
#include <kafka/record.hpp>
#include <kafka/types.hpp>

#include "protocol/records/record_batch_format.hpp"
#include "protocol/varint.hpp"
#include "system/compiler.hpp"

namespace kafka::protocol {

/// One record. It borrows the bytes of its batch, which must outlive it.
struct record_ref {
  std::int64_t offset = 0;
  timestamp_ms timestamp = -1;
  bytes_view key;
  bytes_view value;
  /// Checked when the record was read, so iterating over them cannot fail.
  header_range headers;
};

/// Iterates over the records of one batch in order, and checks each of them. A copy continues from the same record.
/// Borrows the batch's bytes, and allocates nothing.
///
/// If a batch has as many records as offsets, they are numbered in order, whatever their offset deltas say. Kafka
/// does not check the deltas of an uncompressed batch, so a faulty producer can write any, and commits based on
/// those would skip records. A broker that compresses such a batch numbers it in the same way.
class record_cursor {
 public:
  /// A cursor without records.
  record_cursor() noexcept = default;
  /// For the decompressed records of a format 2 batch. An offset beyond 64 bits is a failure. With `lenient`, it wraps
  /// instead, and all offset deltas are trusted.
  record_cursor(const record_batch_header& header, std::span<const std::byte> records, bool lenient = false) noexcept;
  /// For messages of format 0 and 1: a single one, or the content of a compressed one. `offset_base` is added to each
  /// offset; `log_append_time`, if there is one, replaces the timestamps of format 1.
  [[nodiscard]] static record_cursor over_messages(std::span<const std::byte> messages, std::int64_t offset_base,
                                                   std::optional<timestamp_ms> log_append_time) noexcept;

  /// Moves to the next record. False at the end and at a malformed record; failed() is true only for the latter.
  [[nodiscard]] bool next(record_ref& out) noexcept;

  /// The same, faster, but only for records that another cursor has read without a failure, and only for simple ones:
  /// otherwise false, and next() has to read the record.
  [[nodiscard]] bool next_checked(record_ref& out) noexcept;
  /// The same for a caller with another type of record. Simple records have no headers. The arguments may change even
  /// if the result is false: storing each field at once leaves few enough values for the processor's registers.
  [[nodiscard]] bool next_checked(std::int64_t& offset, timestamp_ms& timestamp, bytes_view& key,
                                  bytes_view& value) noexcept;
  /// Moves past `count` records, or to the end if there are fewer. Another cursor must have read them without a
  /// failure, because this reads only their lengths.
  void skip_checked(std::size_t count) noexcept;

  [[nodiscard]] bool failed() const noexcept { return failure_ != nullptr; }
  /// corrupt_batch with a message, or no error.
  [[nodiscard]] error failure() const;
  /// How many records are still to come if none is broken (format 2 only; 0 at the end).
  [[nodiscard]] std::int32_t remaining() const noexcept { return remaining_; }

 private:
  struct step;

  // `next` is inlined into loops. There the compiler keeps the cursor in registers as long as no call takes its
  // address. So functions that are not inlined work on a copy.

  /// Reads a simple record. False, without any change, for everything else: malformed records, large numbers, headers,
  /// the end of the batch, formats 0 and 1.
  [[nodiscard]] bool next_quickly(record_ref& out) noexcept;
  /// Reads any record.
  [[nodiscard]] static step step_carefully(record_cursor from) noexcept;
  /// Reads a varint of at most three bytes, and moves `at` behind it; false if it is longer. Three bytes must be
  /// readable.
  [[nodiscard]] static bool take(const std::byte*& at, std::uint32_t& bits) noexcept;
  /// Reads a key or a value with the encoded length `bits`, and moves `at` behind it; false if it is longer than [at,
  /// end).
  [[nodiscard]] static bool take_bytes(const std::byte*& at, const std::byte* end, std::uint32_t bits,
                                       bytes_view& out) noexcept;
  /// Reads a key or a value that is known to be there.
  [[nodiscard]] static bytes_view take_checked(const std::byte*& at, std::uint32_t bits) noexcept;
  /// The offset of the next record, which has the encoded delta `bits`; false if it has wrapped.
  [[nodiscard]] bool next_offset(std::uint32_t bits, std::int64_t& out) const noexcept;
  // Unsigned: a timestamp delta may wrap, as the writer's subtraction did.
  [[nodiscard]] timestamp_ms plus_timestamp(std::int64_t delta) const noexcept {
    return static_cast<timestamp_ms>(static_cast<std::uint64_t>(base_timestamp_) +
                                     static_cast<std::uint64_t>(delta & timestamp_delta_mask_));
  }
  /// Both return null, or what is wrong.
  [[nodiscard]] const char* read_record(record_ref& out) noexcept;
  [[nodiscard]] const char* read_message(record_ref& out) noexcept;

  // The members that change with each record come first, apart from the others. If `at_` and `end_` were adjacent,
  // compilers would put them into one vector register, and taking them out of it is slow.
  const std::byte* at_ = nullptr;
  std::int32_t remaining_ = 0;
  bool messages_ = false;  // format 0 or 1; remaining_ is 0 then
  bool offsets_wrap_ = false;
  bool is_dense_ = false;  // every offset has a record
  const char* failure_ = nullptr;
  const std::byte* end_ = nullptr;
  std::int64_t base_offset_ = 0;            // if is_dense_: the offset after the batch
  std::int64_t base_timestamp_ = 0;         // with log-append time: the timestamp of all
  std::int64_t timestamp_delta_mask_ = -1;  // 0 with log-append time
};

struct record_cursor::step {
  record_cursor after;
  record_ref record;
  bool found = false;
};

KAFKA_ALWAYS_INLINE inline bool record_cursor::take(const std::byte*& at, std::uint32_t& bits) noexcept {
  // Nested, so that compilers put the cases of one and two bytes in line. Jumps limit the speed of these loops.
  bits = std::to_integer<std::uint32_t>(*at++);
  if (bits >= 0x80U) {
    const auto second = std::to_integer<std::uint32_t>(*at++);
    bits += (second << 7U) - 0x80U;
    if (second >= 0x80U) [[unlikely]] {
      const auto third = std::to_integer<std::uint32_t>(*at++);
      bits += (third << 14U) - (0x80U << 7U);
      return third < 0x80U;
    }
  }
  return true;
}

KAFKA_ALWAYS_INLINE inline bool record_cursor::take_bytes(const std::byte*& at, const std::byte* end,
                                                          std::uint32_t bits, bytes_view& out) noexcept {
  if ((bits & 1U) != 0) {  // negative: null
    out = bytes_view();
    return true;
  }
  const std::ptrdiff_t length = bits >> 1U;
  if (length > end - at) return false;
  out = bytes_view(std::string_view(reinterpret_cast<const char*>(at), static_cast<std::size_t>(length)));
  at += length;
  return true;
}

KAFKA_ALWAYS_INLINE inline bool record_cursor::next_offset(std::uint32_t bits, std::int64_t& out) const noexcept {
  if (!is_dense_) return !system::add_overflows(base_offset_, std::int64_t{unzigzag(bits)}, out);
  out = base_offset_ - remaining_;
  return true;
}

KAFKA_ALWAYS_INLINE inline bool record_cursor::next_quickly(record_ref& out) noexcept {
  constexpr std::ptrdiff_t front_bytes_max = 3 + 1 + 3 + 3 + 3;  // length, attributes, both deltas, key length
  constexpr std::ptrdiff_t back_bytes_max = 3 + 1;               // value length, header count
  const std::byte* at = at_;
  std::uint32_t length = 0;
  std::uint32_t timestamp = 0;
  std::uint32_t offset = 0;
  std::uint32_t size = 0;
  if (remaining_ <= 0 || end_ - at < front_bytes_max || !take(at, length)) return false;
  if ((length & 1U) != 0 || static_cast<std::ptrdiff_t>(length >> 1U) > end_ - at) return false;
  const std::byte* const end = at + (length >> 1U);
  ++at;  // attributes: none are defined
  if (!take(at, timestamp) || !take(at, offset) || !take(at, size)) return false;
  if (!take_bytes(at, end, size, out.key) || end_ - at < back_bytes_max || !take(at, size)) return false;
  if (!take_bytes(at, end, size, out.value) || end - at != 1 || *at != std::byte{0}) return false;
  if (!next_offset(offset, out.offset)) return false;
  out.timestamp = plus_timestamp(unzigzag(timestamp));
  out.headers = header_range();
  at_ = end;
  --remaining_;
  return true;
}

KAFKA_ALWAYS_INLINE inline bytes_view record_cursor::take_checked(const std::byte*& at, std::uint32_t bits) noexcept {
  if ((bits & 1U) != 0) return {};  // negative: null
  const std::string_view bytes(reinterpret_cast<const char*>(at), bits >> 1U);
  at += bytes.size();
  return bytes;
}

KAFKA_ALWAYS_INLINE inline bool record_cursor::next_checked(std::int64_t& offset, timestamp_ms& timestamp,
                                                            bytes_view& key, bytes_view& value) noexcept {
  const std::byte* at = at_;
  std::uint32_t bits = 0;
  if (remaining_ <= 0 || !take(at, bits)) return false;
  const std::byte* const end = at + (bits >> 1U);
  ++at;  // attributes: none are defined
  if (!take(at, bits)) return false;
  timestamp = plus_timestamp(unzigzag(bits));
  if (!take(at, bits)) return false;
  (void)next_offset(bits, offset);
  if (!take(at, bits)) return false;
  key = take_checked(at, bits);
  if (!take(at, bits)) return false;
  value = take_checked(at, bits);
  if (*at != std::byte{0}) return false;  // headers
  at_ = end;
  --remaining_;
  return true;
}

KAFKA_ALWAYS_INLINE inline bool record_cursor::next_checked(record_ref& out) noexcept {
  out.headers = header_range();
  return next_checked(out.offset, out.timestamp, out.key, out.value);
}

KAFKA_ALWAYS_INLINE inline bool record_cursor::next(record_ref& out) noexcept {
  if (next_quickly(out)) [[likely]]
    return true;
  if (remaining_ <= 0 && at_ == end_) return false;
  const step made = step_carefully(*this);
  *this = made.after;
  if (made.found) out = made.record;
  return made.found;
}

}  // namespace kafka::protocol
