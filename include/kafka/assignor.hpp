// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/language.hpp>
#include <kafka/types.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// How a group moves from one assignment to the next (KIP-429).
enum class rebalance_protocol : std::uint8_t {
  /// Every member gives up all its partitions before it rejoins. Any new assignment is possible.
  eager,
  /// Members keep their partitions while they rejoin. If a partition moves to another member, the first assignment must
  /// leave it out: its owner then revokes it, and the group rebalances once more to assign it.
  cooperative,
};

/// A member of a consumer group, as the group's leader sees it: the data that the member sent when it joined. It comes
/// from other programs, so do not rely on any of it.
struct subscribed_member {
  /// Unique in the group.
  std::string member_id{};
  /// The name of a static member (KIP-345), `group.instance.id`.
  std::optional<std::string> instance_id{};
  /// The rack of the member (KIP-881), `client.rack`.
  std::optional<std::string> rack{};
  /// The topics it subscribes to. The member has already resolved patterns. Some topics may not exist.
  std::vector<std::string> topics{};
  /// The partitions it owns, if the rebalance protocol lets it keep them while it rejoins.
  std::vector<topic_partition> owned{};
  /// The generation in which it got `owned`; negative if it did not report one.
  std::int32_t generation = -1;
  /// The user data from the member's assignor of the same name (assignor::user_data); null if there is none.
  std::optional<std::string> user_data{};

  friend bool operator==(const subscribed_member&, const subscribed_member&) = default;
};

/// A topic that can be assigned.
struct assignor_topic {
  /// The number of partitions; they are numbered from 0. If it is not positive, none are assigned.
  std::int32_t partitions = 0;
  /// For each partition, the racks of its replicas, where known. May be shorter than `partitions`. Empty if no broker
  /// reports its rack.
  std::vector<std::vector<std::string>> racks{};

  friend bool operator==(const assignor_topic&, const assignor_topic&) = default;
};

/// The assignment of one member.
struct member_assignment {
  std::vector<topic_partition> partitions{};
  /// Data for the member's assignor of the same name (assignor::on_assignment); null if it needs none.
  std::optional<std::string> user_data{};

  friend bool operator==(const member_assignment&, const member_assignment&) = default;
};

/// By member id. Contains every member that was passed to assign(), even if it gets no partitions.
using group_assignment = std::map<std::string, member_assignment>;

/// What a member knows about itself when it is about to join.
struct joining_member {
  std::vector<std::string> topics{};
  /// The partitions of its last assignment, including any it has given up since.
  std::vector<topic_partition> assigned{};
  /// The generation of that assignment; negative if there was none yet.
  std::int32_t generation = -1;
};

/// Divides partitions among the members of a consumer group (Java's ConsumerPartitionAssignor). All members name their
/// assignors when they join. The group coordinator picks one that all members have, and makes one member the leader;
/// the leader's client calls the assignor. Derive from this class to write your own assignor. make_assignor() returns
/// the four that come with the library.
///
/// Threads and errors: a consumer calls its assignors from one thread at a time. None of these functions may block,
/// throw or call the consumer. Several consumers may share an assignor only if it is thread-safe. Those of
/// make_assignor() are, because they keep no state.
class assignor {
 public:
  virtual ~assignor() = default;

  /// The name in the protocol. Members agree on an assignor by its name alone, so different assignors must have
  /// different names, in all programs of the group.
  [[nodiscard]] virtual std::string_view name() const noexcept = 0;

  /// Whether the results of assign() work with this rebalance protocol. A consumer uses the cooperative protocol if all
  /// its assignors support it.
  [[nodiscard]] virtual bool supports(rebalance_protocol protocol) const noexcept {
    return protocol == rebalance_protocol::eager;
  }

  /// Data to send with the subscription. The leader's assign() receives it in subscribed_member::user_data. Called each
  /// time the member joins.
  [[nodiscard]] virtual std::optional<std::string> user_data(const joining_member& member) const {
    (void)member;
    return std::nullopt;
  }

  /// Divides the partitions of `topics` (by name) among `members`. Called only in the leader. `topics` contains every
  /// existing topic that at least one member subscribes to.
  ///
  /// Do not assign a partition to two members, or to a member that does not subscribe to its topic: a consumer that
  /// finds this in the result fails the rebalance. Nobody reads partitions that are not assigned.
  [[nodiscard]] virtual group_assignment assign(const std::map<std::string, assignor_topic>& topics,
                                                const std::vector<subscribed_member>& members) = 0;

  /// Called in every member, including the leader, with its assignment in `generation`. With the cooperative protocol
  /// the assignment lists all its current partitions, not only new ones.
  virtual void on_assignment(const member_assignment& assignment, std::int32_t generation) {
    (void)assignment;
    (void)generation;
  }
};

/// Returns one of the library's assignors, by its protocol name or the name of Java's class. Each produces the same
/// assignment as Java's. Returns null for an unknown name.
/// - `range` (RangeAssignor): divides each topic separately; each member gets consecutive partitions. If the same
///   members read several topics with the same number of partitions, each member gets the same partition numbers of all
///   of them. Prefers partitions with a replica in the member's rack if this breaks neither rule.
/// - `roundrobin` (RoundRobinAssignor): deals out all partitions of all topics, one to each member in turn.
/// - `sticky` (StickyAssignor): distributes evenly and moves as few partitions as possible. Eager.
/// - `cooperative-sticky` (CooperativeStickyAssignor): the same with the cooperative protocol.
[[nodiscard]] std::shared_ptr<assignor> make_assignor(std::string_view name);

}  // namespace kafka
KAFKA_END_EXPORTS
