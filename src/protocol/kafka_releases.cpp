// SPDX-License-Identifier: Apache-2.0
#include "protocol/kafka_releases.hpp"

#include <array>

namespace kafka::protocol {

namespace {

struct api_history {
  api_key key;
  /// The first version that Kafka 2.1 lacks.
  std::int16_t first;
  /// The release of that version and of each later one: 24 is Kafka 2.4.
  std::array<std::uint8_t, 8> releases;
};

constexpr api_history histories[] = {
    {api_key::produce, 8, {24, 28, 37, 38, 40, 41}},
    {api_key::fetch, 11, {23, 27, 31, 35, 35, 37, 39, 41}},
    {api_key::list_offsets, 5, {22, 28, 30, 35, 39, 40, 42}},
    {api_key::metadata, 8, {23, 24, 28, 28, 31, 40}},
    {api_key::offset_commit, 7, {23, 24, 37, 42}},
    {api_key::offset_fetch, 6, {24, 25, 30, 37, 42}},
    {api_key::find_coordinator, 3, {24, 30, 38, 39}},
    {api_key::join_group, 4, {22, 23, 24, 25, 32, 32}},
    {api_key::heartbeat, 3, {23, 24}},
    {api_key::leave_group, 3, {24, 24, 32}},
    {api_key::sync_group, 3, {23, 24, 25}},
    {api_key::describe_groups, 3, {23, 24, 24, 40}},
    {api_key::list_groups, 3, {24, 26, 38}},
    {api_key::api_versions, 3, {24, 39, 44}},
    {api_key::create_topics, 4, {24, 24, 27, 28}},
    {api_key::delete_topics, 4, {24, 27, 28}},
    {api_key::delete_records, 2, {26}},
    {api_key::init_producer_id, 2, {24, 25, 27, 38}},
    {api_key::offset_for_leader_epoch, 3, {23, 28}},
    {api_key::add_partitions_to_txn, 2, {27, 28, 36, 38}},
    {api_key::add_offsets_to_txn, 2, {27, 28, 38}},
    {api_key::end_txn, 2, {27, 28, 38, 40}},
    {api_key::write_txn_markers, 1, {28, 42}},
    {api_key::txn_offset_commit, 3, {25, 38, 40, 44}},
    {api_key::describe_acls, 2, {25, 33}},
    {api_key::create_acls, 2, {25, 33}},
    {api_key::delete_acls, 2, {25, 33}},
    {api_key::describe_configs, 3, {26, 28}},
    {api_key::alter_configs, 2, {28}},
    {api_key::describe_log_dirs, 2, {26, 32, 33, 43}},
    {api_key::sasl_authenticate, 1, {22, 25}},
    {api_key::create_partitions, 2, {25, 27}},
    {api_key::delete_groups, 2, {24, 44}},
    {api_key::elect_leaders, 0, {22, 24, 24}},
    {api_key::incremental_alter_configs, 0, {23, 24}},
    {api_key::alter_partition_reassignments, 0, {24, 41}},
    {api_key::list_partition_reassignments, 0, {24}},
    {api_key::offset_delete, 0, {24}},
    {api_key::describe_client_quotas, 0, {26, 28}},
    {api_key::alter_client_quotas, 0, {26, 28}},
    {api_key::describe_user_scram_credentials, 0, {27}},
    {api_key::alter_user_scram_credentials, 0, {27}},
    {api_key::describe_quorum, 0, {30, 33, 39}},
    {api_key::update_features, 0, {27, 33, 40}},
    {api_key::describe_cluster, 0, {28, 37, 40}},
    {api_key::describe_producers, 0, {28}},
    {api_key::describe_transactions, 0, {30}},
    {api_key::list_transactions, 0, {30, 38, 41}},
    {api_key::consumer_group_heartbeat, 0, {40, 40}},
    {api_key::consumer_group_describe, 0, {40, 40}},
    {api_key::get_telemetry_subscriptions, 0, {37}},
    {api_key::push_telemetry, 0, {37}},
    {api_key::describe_topic_partitions, 0, {38}},
    {api_key::share_group_heartbeat, 1, {42}},
    {api_key::share_group_describe, 1, {42}},
    {api_key::share_fetch, 1, {42, 42}},
    {api_key::share_acknowledge, 1, {42, 42}},
    {api_key::streams_group_describe, 0, {42, 44}},
    {api_key::describe_share_group_offsets, 0, {42, 42}},
    {api_key::alter_share_group_offsets, 0, {42}},
    {api_key::delete_share_group_offsets, 0, {42}},
};

}  // namespace

std::string first_release_with(api_key key, std::int16_t version) {
  int release = 21;
  for (const api_history& one : histories) {
    if (one.key != key) continue;
    int next = one.first;
    for (const std::uint8_t each : one.releases) {
      if (each != 0 && next++ <= version) release = each;
    }
  }
  return std::to_string(release / 10) + '.' + std::to_string(release % 10);
}

std::string requirement_of(api_key key, std::int16_t version) {
  const char* const mode = key == api_key::describe_quorum ? " in KRaft mode" : "";
  return "requires Kafka " + first_release_with(key, version) + " or newer" + mode;
}

}  // namespace kafka::protocol
