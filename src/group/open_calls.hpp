// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "base/time.hpp"

namespace kafka::group {

/// Calls that wait for a result, in the order of their numbers. An application may have a commit open for each of its
/// records, so finding a call by its id or deadline takes no search. `Call` has the members `done`, which is its id,
/// and `deadline`; only detach() may change them.
template <class Call>
class open_calls {
 public:
  using iterator = typename std::map<std::uint64_t, Call>::iterator;
  /// The id of a call that nobody waits for any more.
  static constexpr std::uint64_t detached = UINT64_MAX;

  /// `number` is higher than all earlier ones.
  void add(std::uint64_t number, Call call) {
    if (call.deadline != never) deadlines_.emplace_hint(deadlines_.end(), call.deadline, number);
    calls_.emplace_hint(calls_.end(), number, std::move(call));
  }
  /// The call stays, without an id and a deadline.
  void detach(iterator which) {
    auto& [number, call] = *which;
    ids_.erase({std::exchange(call.done, detached), number});
    deadlines_.erase({std::exchange(call.deadline, never), number});
  }
  iterator erase(iterator which) {
    detach(which);
    return calls_.erase(which);
  }

  [[nodiscard]] iterator begin() noexcept { return calls_.begin(); }
  [[nodiscard]] iterator end() noexcept { return calls_.end(); }
  /// The first call with a higher number.
  [[nodiscard]] iterator after(std::uint64_t number) { return calls_.upper_bound(number); }
  [[nodiscard]] iterator find(std::uint64_t number) { return calls_.find(number); }
  [[nodiscard]] const Call& at(std::uint64_t number) const { return calls_.at(number); }
  [[nodiscard]] std::size_t size() const noexcept { return calls_.size(); }
  /// The number of the call with this id; 0 if there is none.
  [[nodiscard]] std::uint64_t number_of(std::uint64_t id) const {
    for (auto next = calls_.upper_bound(indexed_through_); next != calls_.end(); ++next) {
      if (next->second.done != detached) ids_.emplace_hint(ids_.end(), next->second.done, next->first);
      indexed_through_ = next->first;
    }
    const auto found = ids_.lower_bound({id, 0});
    return found != ids_.end() && found->first == id ? found->second : 0;
  }

  [[nodiscard]] steady_time deadline() const noexcept { return deadlines_.empty() ? never : deadlines_.begin()->first; }
  /// The numbers of the calls whose deadline has passed.
  [[nodiscard]] std::vector<std::uint64_t> late(steady_time now) const {
    std::vector<std::uint64_t> out;
    for (auto next = deadlines_.begin(); next != deadlines_.end() && now >= next->first; ++next)
      out.push_back(next->second);
    return out;
  }

 private:
  std::map<std::uint64_t, Call> calls_;
  /// Few programs cancel calls, so number_of() enters them here only when it is called.
  mutable std::set<std::pair<std::uint64_t, std::uint64_t>> ids_;
  mutable std::uint64_t indexed_through_ = 0;
  std::set<std::pair<steady_time, std::uint64_t>> deadlines_;
};

}  // namespace kafka::group
