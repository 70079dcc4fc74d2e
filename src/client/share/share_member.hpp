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
  [[nodiscard]] bool has_left() const noexcept { return topics_.empty() && !may_be_registered_; }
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
  [[nodiscard]] std::chrono::milliseconds request_timeout() const noexcept;
  [[nodiscard]] std::chrono::milliseconds time_to_next_heartbeat() const noexcept;
  /// Whether the error ends the subscription. All other errors are retried.
  [[nodiscard]] bool is_permanent(const error& why) const noexcept;

  void find_coordinator(const attached_machine::turn& core);
  void send_heartbeat(const attached_machine::turn& core);
  std::vector<node> on_coordinator_response(const protocol::find_coordinator_response& response, const reply& answer);
  void on_heartbeat_response(const protocol::share_group_heartbeat_response& response, const reply& answer);
  void on_heartbeat_accepted(const protocol::share_group_heartbeat_response& response);
  void on_failure(const error& why);
  void on_rejected(const error& why);
  void end_membership() noexcept;

  /// The member epochs with which a heartbeat joins and leaves the group.
  static constexpr std::int32_t joining_epoch = 0;
  static constexpr std::int32_t leaving_epoch = -1;
  static constexpr std::int32_t no_coordinator = -1;

  share_context& context_;
  std::set<std::string> topics_;
  steady_time subscribed_at_{};
  std::set<share_key> assignment_;
  bool has_changed_ = false;
  /// The member has had a partition since it subscribed.
  bool was_assigned_ = false;

  std::int32_t coordinator_ = no_coordinator;
  std::int32_t epoch_ = joining_epoch;
  /// A heartbeat has been sent, so the member must leave even if it never got a response.
  bool may_be_registered_ = false;
  std::chrono::milliseconds heartbeat_interval_{0};

  request_id request_ = 0;
  std::int32_t sent_epoch_ = joining_epoch;
  /// The next heartbeat has all fields, so that its response has the assignment.
  bool needs_full_heartbeat_ = true;
  steady_time send_at_{};
  error failure_;
  unsigned failures_ = 0;
};

}  // namespace kafka::client
