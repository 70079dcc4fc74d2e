// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <set>
#include <string>
#include <vector>

#include "client/cluster/attached_machine.hpp"
#include "client/share/share_context.hpp"

namespace kafka::client {

/// Membership in a share group: finds the coordinator and sends heartbeats. The assignment only determines which
/// partitions to fetch. Nothing is revoked, and sessions and locks depend only on the member id, so the last assignment
/// remains while the member rejoins. Pure.
class share_member {
 public:
  explicit share_member(share_context& context) : context_(context) {}

  /// With no topics, the member leaves. A member that the group has rejected tries again.
  void subscribe(std::set<std::string> topics);
  void step(const attached_machine::turn& core);
  std::vector<node> on_reply(reply& answer);

  [[nodiscard]] bool awaits(request_id id) const noexcept { return request_ == id; }
  [[nodiscard]] bool is_gone() const noexcept { return topics_.empty() && !may_be_known_; }
  [[nodiscard]] const std::set<std::string>& topics() const noexcept { return topics_; }
  [[nodiscard]] const std::set<share_key>& assignment() const noexcept { return assignment_; }
  /// Whether topics or assignment have changed since the last call.
  [[nodiscard]] bool take_change() noexcept { return std::exchange(has_changed_, false); }
  /// Why the last FindCoordinator or heartbeat request failed. Empty after a successful heartbeat.
  [[nodiscard]] const error& last_failure() const noexcept { return failure_; }
  /// Returns an error if the member has long been in its group without ever getting a partition. That is the only sign
  /// that the group coordinator cannot initialize partitions. The error is also returned while the subscribed topics do
  /// not exist.
  [[nodiscard]] error why_unassigned() const;

 private:
  void on_heartbeat(const protocol::share_group_heartbeat_response& response);
  void on_failure(const error& why);
  void end_membership() noexcept;

  share_context& context_;
  std::set<std::string> topics_;
  std::set<share_key> assignment_;
  bool has_changed_ = false;
  bool was_assigned_ = false;
  std::int32_t coordinator_ = -1;
  std::int32_t epoch_ = 0;
  std::int32_t sent_epoch_ = 0;
  bool may_be_known_ = false;
  /// The next heartbeat has all fields, so that its response has the assignment.
  bool sends_all_ = true;
  request_id request_ = 0;
  steady_time send_at_{};
  steady_time subscribed_at_{};
  std::chrono::milliseconds interval_{0};
  error failure_;
  unsigned failures_ = 0;
};

}  // namespace kafka::client
