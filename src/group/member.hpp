// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <kafka/assignor.hpp>
#include <kafka/error.hpp>
#include <kafka/types.hpp>

#include "base/backoff.hpp"
#include "base/time.hpp"
#include "group/member_base.hpp"

namespace kafka::group {

/// A member of a classic consumer group (KIP-62, KIP-345, KIP-394, KIP-429). Rejoins when the group rebalances or when
/// the topics that it knows change.
class member final : public member_base {
 public:
  member(member_settings settings, std::uint64_t seed);

  void subscribe(std::set<std::string> topics, steady_time now) override;
  [[nodiscard]] bool subscribe_matching(const std::string&, steady_time) override { return false; }
  void accept_other_topics(bool accepts) override { accepts_other_topics_ = accepts; }
  void revoked(steady_time now) override;
  void leave(steady_time now) override;
  [[nodiscard]] bool is_leaving() const noexcept override { return state_ == state::leaving; }

  [[nodiscard]] const topic_names& wanted_topics() const noexcept override { return wanted_; }
  [[nodiscard]] bool needs_topics() const noexcept override {
    return state_ == state::assigning || (leader_ && watch_begins_);
  }
  [[nodiscard]] bool wants_racks() const noexcept override { return leader_; }
  void set_topics(std::map<std::string, assignor_topic> topics, bool complete, steady_time now) override;

  [[nodiscard]] const std::set<uuid>& wanted_ids() const noexcept override { return no_ids_; }
  void set_names(const std::map<uuid, std::string>&) override {}

  [[nodiscard]] std::optional<member_request> next_request(steady_time now) override;
  bool on_reply(const member_response& answer, const error& failure, const std::string& broker,
                steady_time now) override;
  void on_commit_refused(broker_errc code, steady_time now) override;
  [[nodiscard]] steady_time deadline() const override;
  [[nodiscard]] std::chrono::milliseconds patience() const noexcept override {
    return std::max(settings_.session_timeout / 3, patience_min);
  }

  [[nodiscard]] const std::set<topic_partition>& assigned() const noexcept override { return owned_; }
  [[nodiscard]] std::int32_t generation() const noexcept override { return generation_; }
  [[nodiscard]] const std::string& member_id() const noexcept override { return member_id_; }
  [[nodiscard]] bool is_stable() const noexcept override { return state_ == state::stable; }

 private:
  void begin(steady_time now) override;
  void lose_all(const error& why) override;
  void rejoin(const error& why, steady_time now) override;
  void begin_rejoin(steady_time now);
  void announce_revoking(std::vector<topic_partition> partitions, state then);
  void forget_membership(bool keep_id);
  /// Joins again after a membership that failed: at once the first time, then after a pause that grows with each
  /// consecutive failure.
  void join_anew(steady_time now);
  void update_wanted();
  /// After an assignment. `is_first`: the member has had none before.
  void schedule_heartbeat(bool is_first, steady_time now);
  [[nodiscard]] bool is_member() const noexcept { return !member_id_.empty() && generation_ >= 0; }
  [[nodiscard]] bool topics_changed() const;

  [[nodiscard]] protocol::join_group_request make_join();
  [[nodiscard]] protocol::sync_group_request make_sync() const;
  void assign_as_leader(steady_time now);
  bool on_join(const protocol::join_group_response& answer, const std::string& broker, steady_time now);
  bool on_sync(const protocol::sync_group_response& answer, const std::string& broker, steady_time now);
  bool on_heartbeat(const protocol::heartbeat_response& answer, const std::string& broker, steady_time now);
  void on_review(const protocol::describe_groups_response& answer, steady_time now);
  /// Whether this static member has replaced the member with this id.
  [[nodiscard]] bool succeeds(const std::string& member_id) const;
  /// Whether `given` contains all partitions of all topics that members subscribe to.
  [[nodiscard]] bool is_everything(const std::set<topic_partition>& given) const;
  /// The partitions of an assignment that this member takes. Requests another rebalance if the assignment is outdated.
  [[nodiscard]] std::set<topic_partition> check_assignment(const member_assignment& got, bool is_first);
  void adopt(std::set<topic_partition> target, steady_time now);
  /// Handles the errors that all responses have in common.
  void on_error(broker_errc code, error why, bool& coordinator_moved, steady_time now);

  const std::set<uuid> no_ids_;  // classic groups identify topics by name
  rebalance_protocol how_ = rebalance_protocol::eager;
  state after_revoking_ = state::joining;
  std::set<std::string> subscribed_;
  bool accepts_other_topics_ = false;
  topic_names wanted_ = std::make_shared<const std::set<std::string>>();  // as leader also the topics of others
  std::string member_id_;
  std::int32_t generation_ = -1;
  std::set<topic_partition> owned_;
  std::vector<topic_partition> to_revoke_;  // the partitions announced as revoking
  std::vector<topic_partition> last_assigned_;
  std::int32_t last_generation_ = -1;

  bool leader_ = false;
  std::string protocol_name_;
  std::vector<subscribed_member> members_;  // as leader: the members that joined
  std::vector<protocol::sync_group_request::member_assignment> assignments_;
  std::map<std::string, assignor_topic> topics_;
  bool topics_complete_ = false;
  std::map<std::string, assignor_topic> topics_at_assignment_;  // as leader: the basis of the assignment
  /// As leader of an assignment that another member computed: the next call of set_topics() provides the topics on
  /// which the assignment is based.
  bool watch_begins_ = false;

  /// As leader: when to check with DescribeGroups whether all partitions are assigned.
  /// - At once if it has inherited the assignment, because topics may have grown since that was computed (KAFKA-13435).
  /// - After a session timeout if a cooperative assignment leaves some out. A member that should revoke a partition and
  ///   then rejoin may have been replaced by a new instance that knows nothing of that.
  steady_time review_at_ = never;
  bool may_lack_some_ = false;
  bool has_inherited_ = false;
  bool was_reviewing_ = false;  // the last review has had no response, and no heartbeat has followed it

  bool leave_asked_ = false;
  bool rejoin_wanted_ = false;
  bool leaving_for_good_ = false;
  steady_time seen_{};
};

}  // namespace kafka::group
