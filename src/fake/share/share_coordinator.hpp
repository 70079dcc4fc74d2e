// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "fake/call.hpp"
#include "fake/share/share_group.hpp"

namespace kafka::fake {

/// All share groups of a cluster, and the share sessions of all its nodes.
class share_coordinator {
 public:
  struct session_name {
    std::int32_t node = 0;
    std::string group;
    std::string member;

    friend auto operator<=>(const session_name&, const session_name&) = default;
  };
  struct session {
    /// The one that opened it.
    connection_id connection = 0;
    /// Of the next request.
    std::int32_t epoch = 1;
    partition_set partitions = {};
  };

  explicit share_coordinator(cluster_state& state) : state_(state) {}

  /// Settings for all groups that have none of their own; they come before those of the brokers.
  [[nodiscard]] std::map<std::string, std::string>& defaults() noexcept { return defaults_; }
  /// The level of the feature share.version.
  [[nodiscard]] std::int16_t version() const noexcept;
  [[nodiscard]] const std::map<std::string, share_group, std::less<>>& groups() const noexcept { return groups_; }
  /// Null if there is none.
  [[nodiscard]] share_group* find(std::string_view group) noexcept;
  [[nodiscard]] share_partition* find(std::string_view group, const share_key& key) noexcept;
  [[nodiscard]] session* find(const session_name& name) noexcept;
  /// No refusal: the share group exists afterwards.
  [[nodiscard]] refusal require(const std::string& group, bool creates);
  [[nodiscard]] broker_errc remove(const std::string& group);
  void forget_topic(const uuid& id);
  [[nodiscard]] fake_share_state state_of(std::string_view group, const share_key& key);

  /// Opens the session for epoch 0; otherwise checks the epoch and counts it.
  [[nodiscard]] broker_errc enter(const session_name& name, std::int32_t epoch, connection_id connection);
  /// Releases what the member has of the session's partitions.
  void end(const session_name& name, instant now);
  /// Its sessions end at the next advance().
  void connection_ended(connection_id connection);

  [[nodiscard]] steady_time deadline() const noexcept;
  void advance(instant now);

 private:
  cluster_state& state_;
  std::map<std::string, std::string> defaults_;
  std::map<std::string, share_group, std::less<>> groups_;
  std::map<session_name, session> sessions_;
  std::vector<session_name> disconnected_;
};

}  // namespace kafka::fake
