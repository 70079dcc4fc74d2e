// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstddef>
#include <utility>
#include <vector>

#include "client/engine/share_engine.hpp"

namespace kafka::client {

/// The records of one poll of a loop. Each free worker takes the next one.
class polled_records {
 public:
  explicit polled_records(acquired_records polled) : owner_(std::move(polled)) {
    records_.reserve(owner_.size());
    for (const acquired_record& record : owner_) records_.push_back(record);
  }

  [[nodiscard]] std::size_t size() const noexcept { return records_.size(); }
  [[nodiscard]] bool is_used_up() const noexcept { return next_ >= records_.size(); }
  /// Returns the next record whose handler may be started, or null if none is left. Callable from any thread.
  [[nodiscard]] const acquired_record* take() noexcept {
    for (std::size_t at = next_++; at < records_.size(); at = next_++) {
      if (acquired_queue::hand_out(records_[at])) return &records_[at];
    }
    return nullptr;
  }
  /// Returns the unstarted records to the engine's queue. Call it only when no handler is running for a record of this
  /// poll.
  void put_back(share_engine& engine) { engine.put_back(std::move(owner_)); }

 private:
  acquired_records owner_;
  std::vector<acquired_record> records_;
  std::atomic<std::size_t> next_{0};
};

}  // namespace kafka::client
