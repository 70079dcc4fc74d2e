// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include <kafka/error.hpp>

#include "base/time.hpp"
#include "client/cluster/cluster_view.hpp"
#include "client/cluster/outages/stall_clock.hpp"
#include "client/consume/group_status.hpp"
#include "group/membership.hpp"

namespace kafka::client {

/// Notices that a member does not get into its group, gets nothing to read there, or does not learn where to start,
/// whatever the coordinator responds. A wait is no stall if the group's description (group_status) explains it, as with
/// a rebalance that waits for other members. Pure.
class group_stalls {
 public:
  /// The member at the time of a check.
  struct member_state {
    group::membership::standing standing{};
    std::int32_t generation = -1;
    /// Whether the member is waiting for committed offsets, and for how many partitions.
    bool lacks_offsets = false;
    std::size_t partitions_waiting = 0;
    /// The member is stable and has no partitions. False with a custom assignor, which may leave partitions unassigned.
    bool has_nothing = false;
    /// The coordinator may hold back the response to the member's request while it waits for other members.
    bool awaits_group = false;
  };

  /// Call this when the subscription has changed. The waits so far no longer count.
  void restart() noexcept {
    joining_ = idle_ = {};
    explained_ = {};
  }
  /// The coordinator has responded with this error.
  void on_refusal(error why);
  /// The last error from on_refusal(), where an unusual error has precedence over those of a normal rebalance. A check
  /// that finds no stall clears it.
  [[nodiscard]] const error& last_refusal() const noexcept { return last_refusal_; }
  /// Whether last_refusal() is an error that does not occur in a normal rebalance.
  [[nodiscard]] bool was_refused() const;

  /// Call this regularly; `step` is the time since the last check. `topics` are the member's subscribed topics.
  /// `why_waiting` explains why the member has not joined or has no offsets.
  [[nodiscard]] std::optional<stall> check(const member_state& member, const std::set<std::string>& topics,
                                           const cluster_view& view, steady_time now, steady_time::duration step,
                                           const std::function<error()>& why_waiting);
  /// Why the member has made no progress for `stall_threshold` or longer; empty if it is not stalled.
  [[nodiscard]] const error& stalled() const noexcept { return stalled_; }

  /// Whether the member was waiting for something at the last check.
  [[nodiscard]] bool waits() const noexcept { return joining_.waits() || idle_.waits(); }

  /// Whether the group's description has shown that the member's present wait is for other members.
  [[nodiscard]] bool awaits_others() const noexcept { return explained_.count() > 0; }

  /// Whether to request the group's status now.
  [[nodiscard]] bool take_status_request(steady_time now);
  /// `awaited_in` is the group state in which the coordinator may hold back the response to the member's request in
  /// flight. It is empty if there is no such request.
  void on_status(std::optional<group_status> status, std::string_view awaited_in);

 private:
  /// A partition that no other member owns or will get. No value if there is none, or if the group's status is unknown.
  [[nodiscard]] std::optional<topic_partition> free_partition(const std::set<std::string>& topics,
                                                              const cluster_view& view) const;

  /// How long the member has tried to join or to learn its offsets, and how long it has had no partitions.
  stall_clock joining_;
  stall_clock idle_;
  /// The part of `joining_` in which the group has waited for other members.
  std::chrono::milliseconds explained_{};
  error stalled_;
  error last_refusal_;
  std::optional<group_status> status_;
  bool status_wanted_ = false;
  steady_time status_due_{};
  std::chrono::milliseconds status_pause_{};
};

}  // namespace kafka::client
