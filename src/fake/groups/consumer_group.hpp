// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/time.hpp"
#include "fake/groups/group_offsets.hpp"
#include "fake/groups/server_assignor.hpp"
#include "fake/refusal.hpp"
#include "protocol/messages/group_members.hpp"

namespace kafka::fake {

class cluster_state;

/// How far a member is from its target assignment.
enum class consumer_stage : std::uint8_t {
  stable,
  /// The member must revoke partitions first.
  unrevoked_partitions,
  /// The member waits for partitions that others have not revoked yet.
  unreleased_partitions,
};

struct consumer_member {
  std::string id;
  std::optional<std::string> instance_id;
  std::optional<std::string> rack_id;
  std::string client_id;
  std::chrono::milliseconds rebalance_timeout{0};
  std::set<std::string> topics;
  /// Empty: none.
  std::string regex;
  std::optional<std::string> assignor;
  std::int32_t epoch = 0;
  std::int32_t previous_epoch = -1;
  consumer_stage stage = consumer_stage::stable;
  partition_set assigned;
  partition_set pending_revocation;
  /// The member epoch in which the member got each of these partitions (KIP-1251).
  std::map<partition_set::value_type, std::int32_t> since{};
  /// The existing topics that `topics` and `regex` select.
  std::set<std::string> resolved{};
  steady_time expires = never;
  /// The deadline for revoking `pending_revocation`.
  steady_time revocation_due = never;

  friend bool operator==(const consumer_member&, const consumer_member&) = default;
};

/// A group of the protocol of KIP-848, as its coordinator sees it. Every change of members, subscriptions or topics
/// increases the group epoch and leads to a new target assignment. Each member moves there on its own: it revokes the
/// partitions that others get, then its epoch increases, and then it gets the partitions that others revoked.
class consumer_group {
 public:
  using heartbeat_request = protocol::consumer_group_heartbeat_request;
  using heartbeat_response = protocol::consumer_group_heartbeat_response;
  using owned_topics = std::optional<std::vector<heartbeat_request::topic>>;

  static constexpr std::int32_t leaving = -1;
  static constexpr std::int32_t leaving_for_a_while = -2;

  explicit consumer_group(cluster_state& state) : state_(state) {}

  /// Checks the request without looking at a group.
  [[nodiscard]] static refusal check(const heartbeat_request& request, std::int16_t version);
  /// Handles a request that passed check(). Does not change `response` if it refuses the request.
  [[nodiscard]] refusal heartbeat(const heartbeat_request& request, const std::string& client_id, instant now,
                                  heartbeat_response& response);
  /// LeaveGroup for a static member, sent by an admin client.
  [[nodiscard]] broker_errc remove_static(std::string_view instance_id);
  /// Whether this writer may commit offsets of these partitions, by OffsetCommit of `version` or TxnOffsetCommit.
  [[nodiscard]] broker_errc commit(const offset_writer& writer, const partition_set& partitions, std::int16_t version,
                                   bool transactional) const;
  /// Whether this member may fetch offsets.
  [[nodiscard]] broker_errc fetch(const std::optional<std::string>& member_id, std::int32_t epoch) const;

  [[nodiscard]] steady_time deadline() const noexcept;
  void advance(instant now);
  /// Another node coordinates the group. All state was stored; only the sessions start again.
  void load(instant now);

  /// As ConsumerGroupDescribe names it.
  [[nodiscard]] std::string_view phase_name() const noexcept;
  [[nodiscard]] bool is_empty() const noexcept { return members_.empty(); }
  [[nodiscard]] std::int32_t epoch() const noexcept { return epoch_; }
  [[nodiscard]] std::int32_t assignment_epoch() const noexcept { return assignment_epoch_; }
  [[nodiscard]] const std::map<std::string, consumer_member, std::less<>>& members() const noexcept { return members_; }
  [[nodiscard]] partition_set target(const std::string& member_id) const;
  /// The assignor that most members ask for.
  [[nodiscard]] std::string assignor() const;
  [[nodiscard]] bool is_subscribed(std::string_view topic) const;

 private:
  [[nodiscard]] refusal leave(const heartbeat_request& request, heartbeat_response& response);
  /// Finds the member that sent the request, or creates it if it joins. `member` is valid only if the request is not
  /// refused.
  [[nodiscard]] refusal admit(const heartbeat_request& request, const std::string& id, consumer_member*& member);
  [[nodiscard]] refusal admit_static(const heartbeat_request& request, const std::string& id, consumer_member*& member);
  [[nodiscard]] refusal check_epoch(const consumer_member& member, std::int32_t epoch, const owned_topics& owned) const;
  /// Applies the request to the member. Returns whether the member is new or its subscription changed.
  bool update(consumer_member& member, const heartbeat_request& request, const std::string& client_id);
  /// Resolves all subscriptions again. Returns whether the group's topics changed.
  bool refresh_topics();
  void resolve(consumer_member& member) const;
  void update_target();
  void reconcile(consumer_member& member, const owned_topics& owned, instant now);
  void move_on(consumer_member& member, std::int32_t epoch, const owned_topics& owned);
  [[nodiscard]] bool is_owned(const partition_set::value_type& partition) const;
  void remove(const std::string& id);

  cluster_state& state_;
  /// As in Kafka, the first member gets epoch 2.
  std::int32_t epoch_ = 1;
  std::int32_t assignment_epoch_ = 0;
  std::map<std::string, consumer_member, std::less<>> members_;
  std::map<std::string, std::string, std::less<>> static_ids_;  // member ids by instance id
  assignment_answer targets_;
  /// The topics that members subscribe to: their ids and numbers of partitions.
  std::map<std::string, std::pair<uuid, std::int32_t>> topics_;
  std::uint64_t topics_version_ = 0;
};

}  // namespace kafka::fake
