// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include <kafka/assignor.hpp>
#include <kafka/error.hpp>
#include <kafka/types.hpp>

#include "base/time.hpp"
#include "protocol/messages/classic_members.hpp"
#include "protocol/messages/group_descriptions.hpp"
#include "protocol/messages/group_members.hpp"

namespace kafka::group {

struct member_settings {
  std::string group_id;
  std::optional<std::string> instance_id = {};
  std::optional<std::string> rack = {};
  /// For classic groups. In KIP-848 groups the broker decides, and its responses contain the heartbeat interval.
  std::chrono::milliseconds session_timeout{45'000};
  std::chrono::milliseconds heartbeat_interval{3000};
  /// How long the user may take between polls. Also the group's rebalance timeout.
  std::chrono::milliseconds max_poll_interval{300'000};
  std::chrono::milliseconds retry_backoff{100};
  std::chrono::milliseconds retry_backoff_max{1000};
  /// For classic groups.
  std::vector<std::shared_ptr<assignor>> assignors = {};
  /// For KIP-848 groups: the coordinator's assignor to request. Without a value, the coordinator chooses.
  std::optional<std::string> remote_assignor = {};
  /// For classic groups: partitions are lost when no heartbeat has succeeded for a session timeout, before the
  /// coordinator can say so.
  bool times_own_session = false;
  /// The time until the next heartbeat when the member expects its group to change; see early_heartbeats. 0: it keeps
  /// to the heartbeat interval.
  std::chrono::milliseconds first_heartbeat{0};
};

/// The minimum of membership::patience(). A broker that is only slow, because of garbage collection or a distant
/// network, must not count as hanging.
constexpr std::chrono::milliseconds patience_min{2000};

/// A request for the group's coordinator.
using member_request = std::variant<protocol::join_group_request, protocol::sync_group_request,
                                    protocol::heartbeat_request, protocol::leave_group_request,
                                    protocol::describe_groups_request, protocol::consumer_group_heartbeat_request>;
using member_response = std::variant<std::monostate, protocol::join_group_response, protocol::sync_group_response,
                                     protocol::heartbeat_response, protocol::leave_group_response,
                                     protocol::describe_groups_response, protocol::consumer_group_heartbeat_response>;

/// A change of the member's partitions. Changes are reported in order.
struct membership_news {
  enum class kind : std::uint8_t {
    revoking,  ///< The user must give these up: commit finished work, then call revoked(). The group waits.
    assigned,  ///< `partitions` were added. assigned() has all partitions of the member.
    lost,      ///< The member no longer owns these, and others may: do not commit. `why` has the reason.
    failed,    ///< The member has ended. The user must subscribe again. `why` has the reason.
  };
  kind what{};
  std::vector<topic_partition> partitions;
  error why;
};

using topic_names = std::shared_ptr<const std::set<std::string>>;

/// A member of a consumer group, for either group protocol. Pure; one request at a time.
///
/// Joins when it is subscribed and polled, keeps its membership with heartbeats, and takes part in the group's
/// rebalances. Leaves on leave(), or when the user stops polling.
class membership {
 public:
  membership() = default;
  membership(const membership&) = delete;
  membership& operator=(const membership&) = delete;
  virtual ~membership() = default;

  /// Replaces the subscription. An empty set revokes all partitions and leaves the group.
  virtual void subscribe(std::set<std::string> topics, steady_time now) = 0;
  /// Asks the coordinator to find the matching topics. False if this protocol or this coordinator cannot do so: the
  /// caller then finds the topics and subscribes to their names.
  [[nodiscard]] virtual bool subscribe_matching(const std::string& pattern, steady_time now) = 0;
  /// Whether to accept partitions outside the subscription, which the assignor of another client may hand out.
  virtual void accept_other_topics(bool) {}
  /// Reports that the user polls. A member without a poll for max_poll_interval loses all partitions.
  virtual void polled(steady_time now) = 0;
  /// Reports that the user has given up the partitions last announced as revoking.
  virtual void revoked(steady_time now) = 0;
  /// Revokes all partitions and leaves; is_gone() returns true when that is done. If a revocation is already pending, a
  /// single revoked() confirms it together with the rest.
  virtual void leave(steady_time now) = 0;
  [[nodiscard]] virtual bool is_gone() const noexcept = 0;
  /// Whether the member only has to send its request to leave. A response that depends on other members, such as that
  /// to JoinGroup, is then not worth waiting for.
  [[nodiscard]] virtual bool is_leaving() const noexcept { return false; }
  /// Applies the poll timeout: a member without polls loses all partitions, even while no coordinator is known.
  virtual void expire(steady_time now) = 0;
  /// When expire() has something to do.
  [[nodiscard]] virtual steady_time expiry() const = 0;

  /// Topics whose partitions must be known for the next step. Returns a new object whenever they change, so that
  /// callers can compare pointers: a leader may want thousands of topics, and this is called after every event.
  [[nodiscard]] virtual const topic_names& wanted_topics() const noexcept = 0;
  /// Whether the member waits for set_topics().
  [[nodiscard]] virtual bool needs_topics() const noexcept { return false; }
  /// Whether topics must include the racks of their replicas. Only becomes true together with needs_topics().
  [[nodiscard]] virtual bool wants_racks() const noexcept { return false; }
  /// Sets what is known about the topics. Missing topics do not exist. `complete`: all wanted topics were looked up.
  virtual void set_topics(std::map<std::string, assignor_topic> topics, bool complete, steady_time now) = 0;
  /// Topics that the group identifies by id and whose names are needed.
  [[nodiscard]] virtual const std::set<uuid>& wanted_ids() const noexcept = 0;
  virtual void set_names(const std::map<uuid, std::string>& names) = 0;

  /// The request that is due, if any. Only called while a coordinator is known.
  [[nodiscard]] virtual std::optional<member_request> next_request(steady_time now) = 0;
  /// The response to that request, or why there is none. Returns true if the coordinator must be looked up again.
  virtual bool on_reply(const member_response& answer, const error& failure, const std::string& broker,
                        steady_time now) = 0;
  /// Reports a commit that was refused because of the member's id, generation or epoch.
  virtual void on_commit_refused(broker_errc code, steady_time now) = 0;
  /// Reports that the group is in another cluster now, which does not know this member. It loses all partitions, and
  /// joins again. No request may be in flight.
  virtual void on_new_cluster(const error& why, steady_time now) = 0;
  [[nodiscard]] virtual steady_time deadline() const = 0;
  /// How long to wait for the response to a heartbeat, or for the search for another coordinator. A coordinator that
  /// hangs must not use up the time after which its successor removes the member.
  [[nodiscard]] virtual std::chrono::milliseconds patience() const noexcept = 0;

  [[nodiscard]] virtual std::vector<membership_news> take_news() = 0;
  [[nodiscard]] virtual const std::set<topic_partition>& assigned() const noexcept = 0;
  /// The topic whose partition was assigned. Zero if it is not assigned, or if the group assigns by name.
  [[nodiscard]] virtual uuid assigned_topic(const topic_partition&) const { return {}; }
  /// Reports that a topic has a new id.
  virtual void on_topic_recreated(steady_time) {}
  /// The generation or the member epoch. Negative while the member is in no group.
  [[nodiscard]] virtual std::int32_t generation() const noexcept = 0;
  /// Empty while the member is in no group.
  [[nodiscard]] virtual const std::string& member_id() const noexcept = 0;
  /// Whether the coordinator is expected to accept a commit with the current generation.
  [[nodiscard]] virtual bool is_stable() const noexcept = 0;
  /// Whether requests for stored offsets contain the member's id and epoch (KIP-848).
  [[nodiscard]] virtual bool names_itself_to_fetch() const noexcept { return false; }
  [[nodiscard]] virtual const member_settings& settings() const noexcept = 0;

  enum class state : std::uint8_t {
    idle,       ///< Not in the group and not joining.
    joining,    ///< The request to join is due or in flight.
    assigning,  ///< Classic leader: waits until all topics are known.
    syncing,    ///< Classic: SyncGroup is due or in flight.
    stable,     ///< Sends heartbeats.
    revoking,   ///< Sends heartbeats while the user gives up partitions.
    leaving,    ///< The request to leave is due or in flight.
    gone,       ///< Ended for good.
  };
  [[nodiscard]] virtual state current_state() const noexcept = 0;

  enum class standing : std::uint8_t {
    outside,  ///< It does not try to join now, or leaves.
    joining,
    unproven,  ///< It has joined after memberships that ended at once, and no heartbeat has succeeded since.
    stable,
  };
  [[nodiscard]] virtual standing stands() const noexcept = 0;
  /// The error of the member's requests, from the first failure until a request succeeds that confirms the membership.
  /// The member keeps trying.
  [[nodiscard]] const error& last_failure() const noexcept { return last_failure_; }

 protected:
  void set_last_failure(error why) { last_failure_ = std::move(why); }

 private:
  error last_failure_;
};

}  // namespace kafka::group
