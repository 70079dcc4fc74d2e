// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>

#include "client/produce/room_claims.hpp"

namespace kafka::client {

class record_watch;

/// Identifies a thread that sends. Unlike a thread's id, it is never reused.
using sender_id = std::uint64_t;
inline constexpr sender_id no_sender = 0;

/// Ties the records of a send to the transaction in which the call began. The accumulator checks the permit under the
/// lock of the partition, so it does not matter how long the sender was held up in between. Thread-safe.
class send_permit {
 public:
  /// The transaction number for a send that is rejected, because the producer is closing or no transaction is open.
  static constexpr std::uint64_t denied = 0;
  /// The transaction number for all records of a producer without transactions. Real transactions have higher numbers.
  static constexpr std::uint64_t untransacted = 1;

  explicit send_permit(std::uint64_t transaction = untransacted) noexcept : value_(transaction) {}
  send_permit(const send_permit& other) noexcept : value_(other.value()) {}
  send_permit& operator=(const send_permit& other) noexcept {
    if (this != &other) value_.store(other.value(), std::memory_order_relaxed);
    return *this;
  }

  [[nodiscard]] std::uint64_t transaction() const noexcept { return value() & ~revoked; }
  [[nodiscard]] bool is_valid_for(std::uint64_t number) const noexcept { return value() == number; }
  /// Cancels the records that another thread has yet to append with this permit.
  void revoke() noexcept { value_.fetch_or(revoked, std::memory_order_relaxed); }

  /// The send's position among those that wait for buffer space (room_claims). Only the appending thread uses it.
  /// Copies of the permit do not get it.
  std::uint64_t place = room_claims::last;
  /// The sending thread, if another thread appends the record. Copies of the permit do not get it.
  sender_id sender = no_sender;
  /// The observer of the record that is being sent. The record's callback owns the observer. Copies of the permit do
  /// not get it.
  record_watch* watch = nullptr;
  /// The record is a dead letter: it does not linger, and produce_limits::letter applies. Copies of the permit do not
  /// get it.
  bool is_letter = false;

 private:
  static constexpr std::uint64_t revoked = std::uint64_t{1} << 63U;
  [[nodiscard]] std::uint64_t value() const noexcept { return value_.load(std::memory_order_relaxed); }

  std::atomic<std::uint64_t> value_;
};

}  // namespace kafka::client
