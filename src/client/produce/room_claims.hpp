// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace kafka::client {

/// Reservations ("claims") of the memory that waiting records need, in the order in which the records began to wait.
/// Later records must leave that memory free. Otherwise small records would take all memory that is released, and a
/// large record would starve. Not thread-safe: the owner holds a lock.
class room_claims {
 public:
  /// A `place` is a position in the order of waiting. This is the place of a record that has no reservation: after all
  /// others.
  static constexpr std::uint64_t last = UINT64_MAX;

  /// Sets the number of bytes that are reserved at `place`. If `place` has no reservation, as with `last`, adds one
  /// after all others. Returns the reservation's place.
  std::uint64_t claim(std::uint64_t place, std::size_t bytes) {
    auto found = std::ranges::find(claims_, place, &entry::place);
    if (found == claims_.end()) found = claims_.insert(found, {next_place_++, 0});
    found->bytes = bytes;
    total_ = before(last);
    return found->place;
  }
  void drop(std::uint64_t place) noexcept {
    std::erase_if(claims_, [place](const entry& one) { return one.place == place; });
    total_ = before(last);
  }
  /// The bytes that are reserved for records that began to wait before the one at `place`.
  [[nodiscard]] std::size_t before(std::uint64_t place) const noexcept {
    std::size_t sum = 0;
    for (const entry& one : claims_) sum += one.place < place ? std::min(one.bytes, SIZE_MAX - sum) : 0;
    return sum;
  }
  /// The bytes that are reserved for all waiting records. May be called without the lock.
  [[nodiscard]] std::size_t total() const noexcept { return total_.load(std::memory_order_relaxed); }

 private:
  struct entry {
    std::uint64_t place = 0;
    std::size_t bytes = 0;
  };

  std::vector<entry> claims_;
  std::uint64_t next_place_ = 0;
  std::atomic<std::size_t> total_{0};
};

}  // namespace kafka::client
