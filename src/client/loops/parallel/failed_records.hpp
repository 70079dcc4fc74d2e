// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <optional>
#include <set>
#include <unordered_map>
#include <utility>

#include "base/time.hpp"
#include "client/loops/failed_record.hpp"
#include "client/progress/key_schedule.hpp"

namespace kafka::client {

/// The unfinished records of a parallel loop that have failed, by their ticket. A record stays here during its retry,
/// so that it keeps the count of its attempts.
class failed_records {
 public:
  using ticket = key_schedule::ticket;

  [[nodiscard]] bool empty() const noexcept { return records_.empty(); }
  [[nodiscard]] auto begin() const noexcept { return records_.begin(); }
  [[nodiscard]] auto end() const noexcept { return records_.end(); }
  /// Null if the record has not failed.
  [[nodiscard]] const failed_record* find(ticket one) const {
    const auto found = records_.find(one);
    if (found == records_.end()) return nullptr;
    return &found->second;
  }

  /// Replaces the record's previous failure.
  void add(ticket one, failed_record waiting) {
    const failed_record& added = records_.insert_or_assign(one, std::move(waiting)).first->second;
    if (added.due_at() != never) retries_.emplace(added.due_at(), one);
  }
  void remove(ticket one) {
    const auto removed = records_.extract(one);
    if (removed) retries_.erase({removed.mapped().due_at(), one});
  }

  [[nodiscard]] steady_time next_retry() const noexcept {
    if (retries_.empty()) return never;
    return retries_.begin()->first;
  }
  /// Returns each record once when its backoff has ended.
  [[nodiscard]] std::optional<ticket> take_due(steady_time now) {
    if (now < next_retry()) return std::nullopt;
    const ticket one = retries_.begin()->second;
    retries_.erase(retries_.begin());
    records_.at(one).end_wait();
    return one;
  }

 private:
  std::unordered_map<ticket, failed_record> records_;
  /// Those that wait for the end of their backoff, by that time. A letter that a processor must send is due at once.
  std::set<std::pair<steady_time, ticket>> retries_;
};

}  // namespace kafka::client
