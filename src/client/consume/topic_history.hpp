// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <kafka/config.hpp>
#include <kafka/types.hpp>

#include "client/cluster/cluster_view.hpp"
#include "client/consume/assignment_change.hpp"
#include "client/consume/partition_ages.hpp"
#include "group/offsets.hpp"

namespace kafka::client {

/// Finds out which assigned partitions were added after the group had begun to read their topic, so that they can be
/// read from their beginning. Pure.
class topic_history {
 public:
  /// The subscription has changed: the group's offsets are requested again.
  void refresh();
  /// Learns from the group's committed offsets how many partitions of each topic the group has read. Requests those
  /// offsets if `is_needed`.
  void update(group::offsets& offsets, bool is_needed);
  /// Whether the group's offsets have arrived, and also its description (group_status) if that is needed to interpret
  /// them.
  [[nodiscard]] bool is_known() const noexcept { return is_known_ && !awaits_status(); }

  enum class membership : std::uint8_t { never, earlier, now };
  /// Whether the group's offsets are ambiguous until on_status() is called.
  [[nodiscard]] bool awaits_status() const noexcept { return awaits_status_; }
  /// When to request the group's description for on_status().
  [[nodiscard]] steady_time status_due() const noexcept { return awaits_status_ ? status_at_ : never; }
  /// Call this if the group's status shows a rebalance, and therefore no assignments. Returns whether the status is
  /// worth requesting again.
  [[nodiscard]] bool waits_for_rebalance(steady_time now);
  /// Interprets the group's offsets with its status. A gap is a partition without an offset between partitions that
  /// have one. In a group with members, a gap may be an added partition whose owner has failed before its first commit.
  /// Without members, the gap is attributed to a client that commits only partitions in which it has found records. An
  /// offset for only the first partition means that the topic had no other partitions, unless the group has never had a
  /// member. A partition above the highest one in `held`, which the members own, was added, whatever its timestamps
  /// are.
  void on_status(membership members, const std::set<topic_partition>& held = {});
  /// Selects the request for the group's description: DescribeGroups or ConsumerGroupDescribe. It may differ from this
  /// member's protocol.
  [[nodiscard]] group_protocol status_protocol() const noexcept { return status_protocol_; }
  void on_no_classic_group() noexcept { status_protocol_ = group_protocol::consumer; }

  /// Why the group has no offset for this partition.
  [[nodiscard]] start_cause cause_of(const topic_partition& where) const;

  /// Starts a partition_ages check for those `partitions` that count as added only because of the group's offsets. A
  /// check covers one topic, and none starts while another is running. Each partition is checked once.
  void check_ages(const std::vector<topic_partition>& partitions, const group::offsets& offsets,
                  partition_ages::limits with);
  /// Whether a partition_ages check is running. Until it ends, the results of cause_of() are not final.
  [[nodiscard]] bool checks_ages() const noexcept { return ages_.has_value(); }
  [[nodiscard]] std::vector<assignment> take_query() { return ages_ ? ages_->take_query() : std::vector<assignment>(); }
  /// Takes the results of take_query(). When the partition_ages check ends, returns the partitions without a committed
  /// offset that it has shown to be old, and that therefore no longer count as added ones.
  [[nodiscard]] std::vector<topic_partition> on_query_results(const std::vector<offset_result>& results,
                                                              const group::offsets& offsets);

  /// Records the partition counts of the subscribed topics. Waiting for an assignment would be too late, because the
  /// first partition that a member gets of a topic may be an added one.
  void observe(const std::set<std::string>& topics, const cluster_view& view);
  /// The member has got a partition of this topic.
  void on_assigned(const std::string& topic, const cluster_view& view, group::offsets& offsets);
  /// Call this after a failover to another cluster. Only the group's offsets in the new cluster show which records it
  /// has read there, so all partitions of the known topics count as added ones.
  void on_new_cluster() {
    for (auto& [name, first] : topics_) first.partitions = 0;
  }
  /// Fills in `causes`, `appeared`, and the topic ids and cluster numbers in `stored`.
  void classify(assignment_change& assigned, const cluster_view& view);

 private:
  /// A topic as it was when this member first saw it.
  struct first_seen {
    uuid id;
    std::optional<std::size_t> partitions;
    bool is_late = false;  // the topic appeared after the subscription, and other members may have seen it earlier
    bool was_assigned = false;
  };
  /// Whether the group's offsets show that it has read the topic without this partition.
  [[nodiscard]] bool is_new_to_group(const topic_partition& where) const;
  [[nodiscard]] bool is_new_to_member(const topic_partition& where) const;

  /// Whether a subscribed topic has more partitions than the group's offsets cover.
  [[nodiscard]] bool has_grown() const;

  std::map<std::string, first_seen> topics_;
  /// How many partitions of each topic the group had read before this member joined or changed its subscription. Other
  /// members may start with a topic at the same time; offsets that they commit then do not make other partitions new
  /// ones.
  group::offsets::extent read_before_;
  group::offsets::extent gaps_;
  group::offsets::extent only_first_;
  /// The highest partition of each topic that other members held before this one joined.
  std::map<std::string, std::int32_t> last_held_;
  std::optional<partition_ages> ages_;
  std::set<topic_partition> checked_;
  std::set<topic_partition> idle_;
  bool awaits_status_ = false;
  steady_time status_at_{};
  unsigned status_retries_ = 0;
  group_protocol status_protocol_ = group_protocol::classic;
  std::uint64_t observed_version_ = 0;
  bool has_observed_all_ = false;
  bool is_requested_ = false;
  bool is_known_ = false;
};

}  // namespace kafka::client
