// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstddef>
#include <span>
#include <vector>

#include <kafka/record.hpp>

#include "protocol/records/record_cursor.hpp"

namespace kafka::protocol {

/// The headers of consecutive records in one array, decoded on first use. A copy starts empty, because its owner may
/// get other records.
class header_table {
 public:
  header_table() noexcept = default;
  header_table(const header_table&) noexcept {}
  header_table& operator=(const header_table& other) noexcept {
    if (this != &other) clear();
    return *this;
  }
  ~header_table() { clear(); }

  /// The headers of the `count` records at `cursor`, in order. All calls must name the same records. Thread-safe.
  [[nodiscard]] std::span<const header> of(const record_cursor& cursor, std::size_t count) const;

 private:
  void clear() noexcept {
    if (decoded_.load(std::memory_order_relaxed)) delete decoded_.exchange(nullptr, std::memory_order_acquire);
  }

  mutable std::atomic<const std::vector<header>*> decoded_{nullptr};
};

}  // namespace kafka::protocol
