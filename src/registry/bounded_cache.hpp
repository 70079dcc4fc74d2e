// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <utility>

namespace kafka::registry {

/// A map that drops its oldest entries beyond a total size, but always keeps the newest. Not thread-safe.
template <class Key, class Value>
class bounded_cache {
 public:
  explicit bounded_cache(std::size_t bytes_max) : bytes_max_(bytes_max) {}

  /// Null if there is none. Valid until the next put.
  template <class Comparable>
  [[nodiscard]] const Value* find(const Comparable& key) const {
    const auto found = entries_.find(key);
    return found == entries_.end() ? nullptr : &found->second.value;
  }

  /// `bytes` is the memory that the key and the value own.
  void put(const Key& key, Value value, std::size_t bytes) {
    constexpr std::size_t entry_bytes = 256;
    const auto [place, is_new] = entries_.try_emplace(key);
    if (is_new) order_.push_back(key);
    bytes_ += bytes + entry_bytes - place->second.bytes;
    place->second = {std::move(value), bytes + entry_bytes};
    for (; bytes_ > bytes_max_ && order_.size() > 1; order_.pop_front())
      bytes_ -= entries_.extract(order_.front()).mapped().bytes;
  }

 private:
  struct entry {
    Value value = {};
    std::size_t bytes = 0;
  };

  std::size_t bytes_max_;
  std::size_t bytes_ = 0;
  std::map<Key, entry, std::less<>> entries_;
  std::deque<Key> order_;
};

}  // namespace kafka::registry
