// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include <kafka/types.hpp>

#include "base/timed_list.hpp"
#include "client/cluster/wire.hpp"
#include "client/produce/send_permit.hpp"

namespace kafka::client {

/// The calls of a producer that wait in its engine, and not yet in the core. Does no IO and takes no lock.
///
/// Calls that wait for the same thing stand in one line, and become due in its order. So a step asks only the first
/// call of each line.
class waiting_calls {
 public:
  enum class awaited : std::uint8_t { earlier_records, earlier_copies, room, metadata, end };
  struct line {
    awaited what{};
    /// With `room`, if the call also waits for the records of one sender for one partition.
    sender_id sender = no_sender;
    const topic_partition* partition = nullptr;

    friend auto operator<=>(const line&, const line&) = default;
  };
  struct call {
    steady_time deadline = never;
    /// Called with the engine's lock held. Must not be true while it is false for an earlier call of the line.
    std::function<bool()> is_due;
    /// Called once, without the lock; with false if the deadline or the end of the producer came first.
    std::function<void(bool is_due)> then;
  };

  [[nodiscard]] bool empty() const noexcept { return calls_.empty(); }
  [[nodiscard]] steady_time deadline() const noexcept { return calls_.deadline(); }

  void add(operation_id id, line where, call added) {
    const steady_time deadline = added.deadline;
    calls_.add(id, std::move(added), deadline);
    lines_[where].push_back(id);
  }
  void erase(operation_id id) { calls_.erase(id); }

  /// Removes the calls that are due or late. Returns the `then` of each, oldest first, with its argument.
  [[nodiscard]] std::vector<std::pair<std::function<void(bool)>, bool>> take_ready(steady_time now) {
    std::vector<operation_id> due;
    for (auto next = lines_.begin(); next != lines_.end();) {
      std::deque<operation_id>& ids = next->second;
      for (; !ids.empty(); ids.pop_front()) {
        const call* const first = calls_.find(ids.front());
        if (first && !first->is_due()) break;
        due.push_back(ids.front());
      }
      next = ids.empty() ? lines_.erase(next) : std::next(next);
    }
    std::vector<std::pair<std::function<void(bool)>, bool>> ready;
    for (const operation_id id : calls_.due(now, std::move(due))) {
      call taken = calls_.take(id);
      ready.emplace_back(std::move(taken.then), taken.deadline > now || taken.is_due());
    }
    if (calls_.empty()) lines_.clear();
    return ready;
  }
  [[nodiscard]] timed_list<call> take_all() {
    lines_.clear();
    return std::exchange(calls_, {});
  }

 private:
  timed_list<call> calls_;
  /// The id of a call that was cancelled or is late stays here until it is the first.
  std::map<line, std::deque<operation_id>> lines_;
};

}  // namespace kafka::client
