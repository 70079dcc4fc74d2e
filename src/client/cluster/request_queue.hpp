// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <algorithm>
#include <chrono>
#include <utility>
#include <vector>

#include "base/deadline.hpp"
#include "base/timed_list.hpp"
#include "client/cluster/wire.hpp"

namespace kafka::client {

/// The requests that wait for one connection, oldest first. Pure.
///
/// The time of a quota's pauses does not count towards a deadline. The queue only adds the pauses up, and moves a
/// request's deadline when that is reached or the request leaves, so a pause costs the same for any number of requests.
class request_queue {
 public:
  [[nodiscard]] bool empty() const noexcept { return waiting_.empty(); }
  /// The earliest deadline, or an earlier time.
  [[nodiscard]] steady_time deadline() const noexcept { return waiting_.deadline(); }
  [[nodiscard]] bool has_any(bool (*wanted)(const outgoing&)) const {
    return std::ranges::any_of(waiting_, wanted, &entry::request);
  }

  void add(outgoing&& request, steady_time now) {
    const request_id id = request.id;
    const steady_time deadline = request.deadline;
    waiting_.add(id, {std::move(request), paused_ - (std::max(paused_until_, now) - now)}, deadline);
  }
  bool erase(request_id id) { return waiting_.erase(id); }
  /// The broker reads nothing from now until that time.
  void pause(steady_time now, steady_time until) noexcept {
    const steady_time from = std::max(now, paused_until_);
    if (from >= until) return;
    paused_ += until - from;
    paused_until_ = until;
  }

  /// Removes and returns the requests whose deadlines have passed.
  [[nodiscard]] std::vector<outgoing> take_late(steady_time now) {
    std::vector<outgoing> out;
    for (const request_id id : waiting_.due(now)) {
      if (const steady_time moved = with_pauses(*waiting_.find(id)).deadline; moved > now) {
        waiting_.set_deadline(id, moved);
      } else {
        out.push_back(waiting_.take(id).request);
      }
    }
    return out;
  }
  [[nodiscard]] std::vector<outgoing> take_all() {
    std::vector<outgoing> out;
    out.reserve(waiting_.size());
    for (entry& one : std::exchange(waiting_, {})) out.push_back(std::move(with_pauses(one)));
    return out;
  }

 private:
  struct entry {
    outgoing request;
    /// The part of `paused_` that the request has not waited for, or that its deadline already includes.
    steady_time::duration counted{};
  };

  outgoing& with_pauses(entry& one) const noexcept {
    const auto more = std::chrono::ceil<std::chrono::milliseconds>(paused_ - std::exchange(one.counted, paused_));
    outgoing& request = one.request;
    if (more.count() > 0) request.deadline = std::min(deadline_after(request.deadline, more), request.useless_after);
    return request;
  }

  timed_list<entry> waiting_;
  steady_time::duration paused_{};  // the sum of all pauses, including the rest of the current one
  steady_time paused_until_{};
};

}  // namespace kafka::client
