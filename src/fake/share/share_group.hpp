// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "fake/groups/server_assignor.hpp"
#include "fake/share/share_partition.hpp"
#include "protocol/messages/group_members.hpp"

namespace kafka::fake {

/// The members of a share group, and the partitions that it has initialized.
class share_group {
 public:
  struct member {
    std::optional<std::string> rack;
    std::string client_id;
    std::set<std::string> topics;
    partition_set assigned;
    std::int32_t epoch = 0;
    std::int32_t previous_epoch = 0;
    steady_time expires = never;
  };

  share_group(cluster_state& state, std::string name) : state_(state), settings_(state, std::move(name)) {}

  /// The request is well-formed.
  [[nodiscard]] refusal heartbeat(const protocol::share_group_heartbeat_request& request, const std::string& client_id,
                                  instant now, protocol::share_group_heartbeat_response& response);

  [[nodiscard]] const std::map<std::string, member>& members() const noexcept { return members_; }
  [[nodiscard]] std::int32_t epoch() const noexcept { return epoch_; }
  [[nodiscard]] const char* phase_name() const noexcept { return members_.empty() ? "Empty" : "Stable"; }
  [[nodiscard]] std::map<share_key, share_partition>& partitions() noexcept { return partitions_; }
  /// Forgets what was known of the partition, which must exist.
  void set_start(const share_key& key, std::int64_t offset);
  /// False if the group has nothing of it.
  bool forget_topic(const uuid& id);

  [[nodiscard]] steady_time deadline() const noexcept;
  void advance(instant now);

 private:
  /// Each partition goes to at least one subscriber, and each subscriber gets a partition of each of its topics.
  [[nodiscard]] partition_set target_of(const std::string& id) const;

  cluster_state& state_;
  share_settings settings_;
  std::map<std::string, member> members_;
  std::map<share_key, share_partition> partitions_;
  std::int32_t epoch_ = 1;
  /// The next heartbeat begins a new epoch.
  bool has_changed_ = false;
};

}  // namespace kafka::fake
