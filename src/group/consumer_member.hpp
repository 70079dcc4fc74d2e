// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "group/member_base.hpp"

namespace kafka::group {

/// A member of a group whose coordinator computes the assignment (KIP-848). Its heartbeats report the subscription and
/// the owned partitions; the responses contain the target assignment. The member first revokes partitions that are not
/// in the target and reports that, then takes the new ones. It generates its own member id (KIP-1082).
class consumer_member final : public member_base {
 public:
  consumer_member(member_settings settings, std::uint64_t seed);

  void subscribe(std::set<std::string> topics, steady_time now) override;
  [[nodiscard]] bool subscribe_matching(const std::string& pattern, steady_time now) override;
  void revoked(steady_time now) override;
  void leave(steady_time now) override;

  [[nodiscard]] const topic_names& wanted_topics() const noexcept override { return topics_; }
  void set_topics(std::map<std::string, assignor_topic>, bool, steady_time) override {}
  [[nodiscard]] const std::set<uuid>& wanted_ids() const noexcept override { return unknown_; }
  void set_names(const std::map<uuid, std::string>& names) override;

  [[nodiscard]] std::optional<member_request> next_request(steady_time now) override;
  bool on_reply(const member_response& answer, const error& failure, const std::string& broker,
                steady_time now) override;
  void on_commit_refused(broker_errc code, steady_time now) override;
  [[nodiscard]] steady_time deadline() const override;
  [[nodiscard]] std::chrono::milliseconds patience() const noexcept override {
    return std::max(2 * interval_, patience_min);
  }

  [[nodiscard]] const std::set<topic_partition>& assigned() const noexcept override { return assigned_; }
  [[nodiscard]] uuid assigned_topic(const topic_partition& where) const override {
    return assigned_.contains(where) ? assigned_ids_.at(where.topic) : uuid{};
  }
  void on_topic_recreated(steady_time now) override { next_heartbeat_ = now; }
  [[nodiscard]] std::int32_t generation() const noexcept override { return epoch_; }
  [[nodiscard]] const std::string& member_id() const noexcept override { return epoch_ < 0 ? nobody_ : member_id_; }
  [[nodiscard]] bool is_stable() const noexcept override {
    return state_ == state::stable || state_ == state::revoking;
  }
  [[nodiscard]] bool names_itself_to_fetch() const noexcept override { return true; }

 private:
  using id_partition = std::pair<uuid, std::int32_t>;

  [[nodiscard]] bool is_subscribed() const noexcept { return !topics_->empty() || !pattern_.empty(); }
  void subscription_changed(steady_time now);
  void begin(steady_time now) override;
  void lose_all(const error& why) override;
  void rejoin(const error& why, steady_time now) override;
  void leave_first(steady_time now);
  void announce_revoking(std::set<id_partition> partitions, state then);
  void set_target(std::set<id_partition> target);
  /// Takes the next steps towards the target.
  void reconcile();

  [[nodiscard]] protocol::consumer_group_heartbeat_request make_heartbeat();
  [[nodiscard]] protocol::consumer_group_heartbeat_request make_leave() const;
  void on_accepted(const protocol::consumer_group_heartbeat_response& answer, steady_time now);
  /// `is_reassigned`: the response has changed the target.
  void schedule_heartbeat(bool has_joined, bool is_reassigned, steady_time now);
  bool on_refused(broker_errc code, error why, steady_time now);
  void on_left(const protocol::consumer_group_heartbeat_response* answer, const error& failure, steady_time now);

  state after_revoking_ = state::stable;  // the state that revoked() enters
  state after_leaving_ = state::idle;
  topic_names topics_ = std::make_shared<const std::set<std::string>>();
  std::string pattern_;
  std::string member_id_;
  std::string nobody_;
  std::int32_t epoch_ = -1;

  std::set<id_partition> target_;
  std::set<id_partition> owned_;
  std::set<topic_partition> assigned_;  // owned_, by name
  std::map<std::string, uuid> assigned_ids_;
  std::set<id_partition> to_revoke_;
  std::map<uuid, std::string> names_;
  std::set<uuid> unknown_;  // topics of the target without a known name

  bool known_to_coordinator_ = false;  // a join was sent, whatever its result
  bool send_everything_ = false;       // the last heartbeat may not have arrived
  bool send_subscription_ = false;
  bool send_owned_ = false;  // the group waits for this report
  /// A heartbeat has reported the owned partitions, and none has been accepted since.
  bool is_report_open_ = false;
  bool sent_pattern_ = false;
  bool report_assignment_ = false;  // the first assignment is reported even if it is empty
  bool maybe_joined_ = false;       // the coordinator may have this member from an earlier join
  error refused_join_;
  std::chrono::milliseconds interval_{5000};
  steady_time joined_at_{};
  std::int32_t joined_epoch_ = 0;
};

}  // namespace kafka::group
