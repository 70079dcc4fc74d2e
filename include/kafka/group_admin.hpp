// SPDX-License-Identifier: Apache-2.0
// The types that kafka::admin uses for groups and their offsets.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <kafka/error.hpp>
#include <kafka/group.hpp>
#include <kafka/language.hpp>
#include <kafka/types.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka {

/// The protocol of a group's members. `unknown`: a type that this library does not know.
enum class group_type : std::uint8_t { unknown, classic, consumer, share, streams };

/// Kafka's names, in lower case: `classic`, `consumer`, `share`, `streams`; or `unknown`.
[[nodiscard]] std::string_view to_string(group_type type) noexcept;
/// The inverse. Ignores case. Empty for any other word.
[[nodiscard]] std::optional<group_type> parse_group_type(std::string_view text) noexcept;

/// The state of a group. `unknown`: the broker does not report it (before 2.6, in lists), or reports a state that this
/// library does not know.
enum class group_state : std::uint8_t {
  unknown,
  /// No members. Offsets may be committed.
  empty,
  /// Waiting for members to rejoin (classic).
  preparing_rebalance,
  /// Waiting for the assignment by the group's leader (classic).
  completing_rebalance,
  /// The coordinator is computing the assignment (KIP-848).
  assigning,
  /// Members are revoking and taking over partitions (KIP-848).
  reconciling,
  stable,
  /// Does not exist, or is about to be deleted.
  dead,
  /// Waiting for its topics (streams).
  not_ready,
};

/// Kafka's names: `Empty`, `PreparingRebalance`, `Stable`, ...; or `Unknown`.
[[nodiscard]] std::string_view to_string(group_state state) noexcept;
/// The inverse. Ignores case. Empty for any other word.
[[nodiscard]] std::optional<group_state> parse_group_state(std::string_view text) noexcept;

/// Which groups to list. An empty list does not filter.
struct group_filter {
  std::vector<group_state> states = {};
  std::vector<group_type> types = {};
};

struct group_listing {
  std::string group_id{};
  group_type type = group_type::unknown;
  group_state state = group_state::unknown;
  /// `consumer`, `connect`, ...; empty for groups that never had a member.
  std::string protocol_type{};
  /// Node id of the group's coordinator.
  std::int32_t coordinator = -1;

  friend bool operator==(const group_listing&, const group_listing&) = default;
};

/// A broker that could not be queried.
struct broker_failure {
  node broker{};
  error failure{};
};

struct group_list {
  /// Sorted by group id.
  std::vector<group_listing> groups{};
  /// The brokers whose groups are missing from the list.
  std::vector<broker_failure> failures{};
};

struct described_member {
  std::string member_id{};
  /// Only for a static member (KIP-345).
  std::optional<std::string> instance_id{};
  std::optional<std::string> rack{};
  std::string client_id{};
  std::string host{};
  /// The member's partitions, sorted. In a classic group only while the group is stable.
  std::vector<topic_partition> assignment{};
  /// The partitions that the member will have after the rebalance (KIP-848). Empty in classic groups.
  std::optional<std::vector<topic_partition>> target{};
  /// KIP-848: the group epoch that the member has reached. -1 in classic groups.
  std::int32_t epoch = -1;
  /// Whether this member of a KIP-848 group uses the classic protocol.
  bool is_classic = false;
  /// Why the assignment is unknown. In classic groups the members themselves encode it, and it could not be decoded.
  error failure{};
  /// The topics that the member subscribes to, without those of a regular expression that the coordinator evaluates. In
  /// a classic group only while the group is stable.
  std::vector<std::string> topics{};
};

struct group_description {
  std::string group_id{};
  group_type type = group_type::unknown;
  group_state state = group_state::unknown;
  std::string protocol_type{};
  /// The assignor. Empty while a classic group has none.
  std::string assignor{};
  /// KIP-848: the epoch of the group, and the epoch of the assignment that its members are moving to. -1 in classic
  /// groups.
  std::int32_t epoch = -1;
  std::int32_t assignment_epoch = -1;
  node coordinator{};
  std::vector<described_member> members{};
  /// group_id_not_found, group_authorization_failed, ... The other members are then empty.
  error failure{};
};

/// The outcome for one of several groups.
struct group_result {
  std::string group_id{};
  error failure{};
};

/// The outcome for one of several static members.
struct member_result {
  std::string instance_id{};
  error failure{};
};

/// The outcome for one of several partitions.
struct partition_result {
  topic_partition partition{};
  error failure{};
};

/// A group whose offsets to look up.
struct group_query {
  std::string group_id{};
  /// Unset: all partitions for which the group has committed an offset.
  std::optional<std::vector<topic_partition>> partitions{};
};

/// The offset that a group committed for a partition (-1: none), or that it was asked to commit.
struct group_offset_result {
  group_offset stored{};
  error failure{};
};

struct group_offsets {
  std::string group_id{};
  /// In the order of the query. If the query names no partitions: sorted by topic and partition.
  std::vector<group_offset_result> offsets{};
  /// Why the group could not be queried at all.
  error failure{};
};

/// The progress of a share group in one partition.
struct share_offset {
  topic_partition partition{};
  /// All records before it are finished. The value that brokers persist lags by one acknowledgement. -1: nothing has
  /// been acknowledged in the partition yet.
  std::int64_t start_offset = -1;
  /// The number of unfinished offsets from the start offset on. -1: unknown.
  std::int64_t lag = -1;
  error failure{};
};

struct share_group_offsets {
  std::string group_id{};
  /// Sorted by topic and partition.
  std::vector<share_offset> offsets{};
  /// Why the group could not be queried at all.
  error failure{};
};

}  // namespace kafka
KAFKA_END_EXPORTS
