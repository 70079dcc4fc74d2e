// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include <kafka/api_key.hpp>

namespace kafka::client {

/// What a request can do if its broker executes it after the client has resent it. Closing a connection cancels
/// nothing: a broker that has paused still reads what it had received. The higher the value, the stronger the evidence
/// that silence_rule needs to close the connection.
enum class late_effect : std::uint8_t {
  none,            ///< The request only reads, or the broker recognizes it as outdated.
  disruption,      ///< At worst, the request causes a rebalance.
  write,           ///< A leader or coordinator writes to its log, which it cannot do once it has been replaced.
  cluster_change,  ///< Even a fenced broker forwards the request to the controller. Only its timeout ends it.
};

/// The classification follows Kafka's KafkaApis.scala. silence_rule::effect_of has the cases that depend on a request's
/// contents.
constexpr late_effect late_effect_of(api_key key) noexcept {
  using enum api_key;
  // clang-format off
  switch (key) {
    case api_versions: case sasl_handshake: case sasl_authenticate: case metadata: case find_coordinator:
    case fetch: case list_offsets: case offset_for_leader_epoch: case offset_fetch: case describe_share_group_offsets:
    case heartbeat: case consumer_group_heartbeat: case share_group_heartbeat:
    case list_groups: case describe_groups: case consumer_group_describe: case share_group_describe:
    case streams_group_describe: case list_transactions: case describe_transactions: case describe_producers:
    case describe_cluster: case describe_quorum: case describe_log_dirs: case describe_topic_partitions:
    case describe_configs: case describe_acls: case describe_client_quotas: case describe_user_scram_credentials:
    case list_partition_reassignments: case get_telemetry_subscriptions: case push_telemetry:
      return late_effect::none;
    case join_group: case sync_group:
      return late_effect::disruption;
    case produce: case delete_records: case share_fetch: case share_acknowledge:
    case offset_commit: case offset_delete: case leave_group: case delete_groups:
    case alter_share_group_offsets: case delete_share_group_offsets:
    case init_producer_id: case add_partitions_to_txn: case add_offsets_to_txn: case txn_offset_commit: case end_txn:
    case write_txn_markers:
      return late_effect::write;
    case create_topics: case delete_topics: case create_partitions: case alter_partition_reassignments:
    case elect_leaders: case alter_configs: case incremental_alter_configs: case create_acls: case delete_acls:
    case alter_client_quotas: case alter_user_scram_credentials: case update_features:
      break;
  }
  // clang-format on
  return late_effect::cluster_change;
}

}  // namespace kafka::client
