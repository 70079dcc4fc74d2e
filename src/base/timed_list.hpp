// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <list>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "base/time.hpp"

namespace kafka {

/// Open calls or requests in the order of their arrival, each with an id and perhaps a deadline. An application may
/// start any number of them, and a machine looks at them in every step, so no function here searches the list.
template <class Item>
class timed_list {
 public:
  using id = std::uint64_t;

  timed_list() = default;
  timed_list(const timed_list&) = delete;
  timed_list& operator=(const timed_list&) = delete;
  timed_list(timed_list&&) noexcept = default;
  timed_list& operator=(timed_list&&) noexcept = default;

  [[nodiscard]] bool empty() const noexcept { return items_.empty(); }
  [[nodiscard]] std::size_t size() const noexcept { return items_.size(); }
  [[nodiscard]] auto begin() noexcept { return items_.begin(); }
  [[nodiscard]] auto end() noexcept { return items_.end(); }
  [[nodiscard]] auto begin() const noexcept { return items_.begin(); }
  [[nodiscard]] auto end() const noexcept { return items_.end(); }
  [[nodiscard]] const Item& front() const { return items_.front(); }
  [[nodiscard]] const Item& back() const { return items_.back(); }

  /// Appends the item, and removes an earlier one with the same id. The result is valid until the item is removed.
  Item& add(id key, Item item, steady_time deadline = never) {
    erase(key);
    places_.emplace(key, place{items_.insert(items_.end(), std::move(item)), arrivals_++, deadline});
    if (deadline != never) deadlines_.emplace(deadline, key);
    return items_.back();
  }
  /// Null if no item has this id.
  [[nodiscard]] Item* find(id key) {
    const auto found = places_.find(key);
    return found == places_.end() ? nullptr : &*found->second.item;
  }
  /// False if no item has this id.
  bool erase(id key) {
    const auto found = places_.find(key);
    if (found == places_.end()) return false;
    deadlines_.erase({found->second.deadline, key});
    items_.erase(found->second.item);
    places_.erase(found);
    return true;
  }
  /// Removes and returns an item, which must exist.
  [[nodiscard]] Item take(id key) {
    Item taken = std::move(*places_.at(key).item);
    erase(key);
    return taken;
  }

  /// The earliest deadline of all items.
  [[nodiscard]] steady_time deadline() const noexcept { return deadlines_.empty() ? never : deadlines_.begin()->first; }
  /// The item must exist.
  void set_deadline(id key, steady_time deadline) {
    const steady_time before = std::exchange(places_.at(key).deadline, deadline);
    if (before == deadline) return;
    deadlines_.erase({before, key});
    if (deadline != never) deadlines_.emplace(deadline, key);
  }
  /// The items whose deadlines have passed, and those of `others` that exist: each once, in the order of the list.
  [[nodiscard]] std::vector<id> due(steady_time now, std::vector<id> others = {}) const {
    for (auto next = deadlines_.begin(); next != deadlines_.end() && next->first <= now; ++next)
      others.push_back(next->second);
    if (others.empty()) return others;
    std::map<std::uint64_t, id> by_arrival;
    for (const id key : others) {
      if (const auto found = places_.find(key); found != places_.end()) by_arrival.emplace(found->second.arrival, key);
    }
    others.clear();
    for (const auto& [arrival, key] : by_arrival) others.push_back(key);
    return others;
  }

 private:
  struct place {
    typename std::list<Item>::iterator item;
    std::uint64_t arrival = 0;
    steady_time deadline = never;
  };

  std::list<Item> items_;
  std::map<id, place> places_;
  std::set<std::pair<steady_time, id>> deadlines_;  // without `never`
  std::uint64_t arrivals_ = 0;
};

}  // namespace kafka
