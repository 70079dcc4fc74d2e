// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <memory>
#include <span>
#include <vector>

namespace kafka::protocol {

/// An array of something about a batch's records, decoded on first use. A copy starts empty, because its owner may get
/// other records.
template <class Entry>
class lazy_table {
 public:
  lazy_table() noexcept = default;
  lazy_table(const lazy_table&) noexcept {}
  lazy_table& operator=(const lazy_table& other) noexcept {
    if (this != &other) clear();
    return *this;
  }
  ~lazy_table() { clear(); }

  /// `decode` returns the entries as a vector, and must return the same for all calls. Thread-safe.
  template <class Decode>
  [[nodiscard]] std::span<const Entry> get(const Decode& decode) const {
    const std::vector<Entry>* known = decoded_.load(std::memory_order_acquire);
    if (known) return *known;
    auto made = std::make_unique<std::vector<Entry>>(decode());
    // If another thread was faster, its array counts.
    return decoded_.compare_exchange_strong(known, made.get(), std::memory_order_acq_rel) ? *made.release() : *known;
  }

 private:
  void clear() noexcept {
    if (decoded_.load(std::memory_order_relaxed)) delete decoded_.exchange(nullptr, std::memory_order_acquire);
  }

  mutable std::atomic<const std::vector<Entry>*> decoded_{nullptr};
};

}  // namespace kafka::protocol
