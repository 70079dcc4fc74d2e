// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>

#include "base/assertion.hpp"

namespace kafka::client {

class open_operation;

/// A list of operations whose entries are members of other objects, so that no change of it allocates or throws.
class operation_list {
 public:
  /// It is in one list at most, and must leave that before it is destroyed.
  struct entry {
    /// Null if the entry only keeps a place free.
    open_operation* operation = nullptr;
    entry* previous = nullptr;
    entry* next = nullptr;
  };

  operation_list() = default;
  operation_list(const operation_list&) = delete;
  operation_list& operator=(const operation_list&) = delete;
  ~operation_list() { KAFKA_ASSERT(size_ == 0, "no entry outlives its list"); }

  [[nodiscard]] std::size_t size() const noexcept { return size_; }
  /// Null if the list is empty, or if its first entry has no operation.
  [[nodiscard]] open_operation* first_operation() const noexcept {
    if (size_ == 0) return nullptr;
    return ends_.next->operation;
  }

  void push_back(entry& added) noexcept { insert_before(ends_, added); }

  void insert_before(entry& following, entry& added) noexcept {
    added.previous = following.previous;
    added.next = &following;
    added.previous->next = &added;
    following.previous = &added;
    ++size_;
  }

  void erase(entry& removed) noexcept {
    removed.previous->next = removed.next;
    removed.next->previous = removed.previous;
    --size_;
  }

 private:
  /// The entries form a ring, in which this one is between the last and the first.
  entry ends_{.previous = &ends_, .next = &ends_};
  std::size_t size_ = 0;
};

}  // namespace kafka::client
