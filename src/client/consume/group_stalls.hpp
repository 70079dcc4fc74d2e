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
#include "client/cluster/stall_clock.hpp"
#include "client/consume/group_status.hpp"
#include "group/membership.hpp"

namespace kafka::client {

/// Notices that a member does not get into its group, gets nothing to read there, or does not learn where to start,
/// whatever the coordinator responds. A wait that the group's status explains is no stall. Pure.
class group_stalls {
 public:
  /// The member at the time of a check.
  struct member_state {
    group::membership::standing standing{};
    std::int32_t generation = -1;
    /// Whether it waits for committed offsets, and for those of how many partitions.
    bool lacks_offsets = false;
    std::size_t partitions_waiting = 0;
    /// It is stable without partitions, and one of Kafka's assignors has decided that.
    bool has_nothing = false;
    /// The group may hold back its request in flight while it waits for other members.
    bool awaits_group = false;
  };

  /// The subscription has changed.
  void restart() noexcept { joining_ = idle_ = {}; }
  /// The coordinator has responded with this error.
  void on_refusal(error why);
  /// The last such error since the member was last settled.
  [[nodiscard]] const error& last_refusal() const noexcept { return last_refusal_; }
  /// Whether that error is no part of a usual rebalance.
  [[nodiscard]] bool was_refused() const;

  /// Call this regularly; `step` is the time since the last check. `topics`: those that the member subscribes to.
  /// `why_waiting` explains why it has not joined or has no offsets.
  [[nodiscard]] std::optional<stall> check(const member_state& member, const std::set<std::string>& topics,
                                           const cluster_view& view, steady_time now, steady_time::duration step,
                                           const std::function<error()>& why_waiting);
  /// Why the group has made no progress for long; no error if it has.
  [[nodiscard]] const error& stalled() const noexcept { return stalled_; }

  /// Whether the member was waiting for something at the last check.
  [[nodiscard]] bool waits() const noexcept { return joining_.waits() || idle_.waits(); }

  /// Whether to request the group's status now.
  [[nodiscard]] bool take_status_request(steady_time now);
  /// `awaited_in`: the state in which the group may hold back the member's request in flight; empty: in none.
  void on_status(std::optional<group_status> status, std::string_view awaited_in);

 private:
  /// A partition that no other member has; nothing if there is none, or none is known.
  [[nodiscard]] std::optional<topic_partition> free_partition(const std::set<std::string>& topics,
                                                              const cluster_view& view) const;

  /// How long the member has tried to join or to learn its offsets, and how long it has had no partitions.
  stall_clock joining_;
  stall_clock idle_;
  error stalled_;
  error last_refusal_;
  std::optional<group_status> status_;
  bool status_wanted_ = false;
  steady_time status_due_{};
  std::chrono::milliseconds status_pause_{};
};

}  // namespace kafka::client
