// SPDX-License-Identifier: Apache-2.0
#include "fake/handlers.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace kafka::fake {

namespace {

constexpr std::pair<api_key, handler_function> handlers[] = {
    {api_key::add_offsets_to_txn, &handle_add_offsets_to_txn},
    {api_key::add_partitions_to_txn, &handle_add_partitions_to_txn},
    {api_key::alter_client_quotas, &handle_alter_client_quotas},
    {api_key::alter_partition_reassignments, &handle_alter_partition_reassignments},
    {api_key::alter_share_group_offsets, &handle_alter_share_group_offsets},
    {api_key::alter_user_scram_credentials, &handle_alter_user_scram_credentials},
    {api_key::api_versions, &handle_api_versions},
    {api_key::consumer_group_describe, &handle_consumer_group_describe},
    {api_key::consumer_group_heartbeat, &handle_consumer_group_heartbeat},
    {api_key::create_acls, &handle_create_acls},
    {api_key::create_partitions, &handle_create_partitions},
    {api_key::create_topics, &handle_create_topics},
    {api_key::delete_acls, &handle_delete_acls},
    {api_key::delete_groups, &handle_delete_groups},
    {api_key::delete_records, &handle_delete_records},
    {api_key::delete_share_group_offsets, &handle_delete_share_group_offsets},
    {api_key::delete_topics, &handle_delete_topics},
    {api_key::describe_acls, &handle_describe_acls},
    {api_key::describe_client_quotas, &handle_describe_client_quotas},
    {api_key::describe_cluster, &handle_describe_cluster},
    {api_key::describe_configs, &handle_describe_configs},
    {api_key::describe_groups, &handle_describe_groups},
    {api_key::describe_log_dirs, &handle_describe_log_dirs},
    {api_key::describe_producers, &handle_describe_producers},
    {api_key::describe_quorum, &handle_describe_quorum},
    {api_key::describe_share_group_offsets, &handle_describe_share_group_offsets},
    {api_key::describe_transactions, &handle_describe_transactions},
    {api_key::describe_user_scram_credentials, &handle_describe_user_scram_credentials},
    {api_key::elect_leaders, &handle_elect_leaders},
    {api_key::end_txn, &handle_end_txn},
    {api_key::fetch, &handle_fetch},
    {api_key::find_coordinator, &handle_find_coordinator},
    {api_key::get_telemetry_subscriptions, &handle_get_telemetry_subscriptions},
    {api_key::heartbeat, &handle_heartbeat},
    {api_key::incremental_alter_configs, &handle_incremental_alter_configs},
    {api_key::init_producer_id, &handle_init_producer_id},
    {api_key::join_group, &handle_join_group},
    {api_key::leave_group, &handle_leave_group},
    {api_key::list_groups, &handle_list_groups},
    {api_key::list_offsets, &handle_list_offsets},
    {api_key::list_partition_reassignments, &handle_list_partition_reassignments},
    {api_key::list_transactions, &handle_list_transactions},
    {api_key::metadata, &handle_metadata},
    {api_key::offset_commit, &handle_offset_commit},
    {api_key::offset_delete, &handle_offset_delete},
    {api_key::offset_fetch, &handle_offset_fetch},
    {api_key::offset_for_leader_epoch, &handle_offset_for_leader_epoch},
    {api_key::produce, &handle_produce},
    {api_key::push_telemetry, &handle_push_telemetry},
    {api_key::sasl_authenticate, &handle_sasl_authenticate},
    {api_key::sasl_handshake, &handle_sasl_handshake},
    {api_key::share_acknowledge, &handle_share_acknowledge},
    {api_key::share_fetch, &handle_share_fetch},
    {api_key::share_group_describe, &handle_share_group_describe},
    {api_key::share_group_heartbeat, &handle_share_group_heartbeat},
    {api_key::streams_group_describe, &handle_streams_group_describe},
    {api_key::sync_group, &handle_sync_group},
    {api_key::txn_offset_commit, &handle_txn_offset_commit},
    {api_key::update_features, &handle_update_features},
    {api_key::write_txn_markers, &handle_write_txn_markers},
};

}  // namespace

handler_function find_handler(api_key key) noexcept {
  const auto* found =
      std::find_if(std::begin(handlers), std::end(handlers), [&](const auto& one) { return one.first == key; });
  return found == std::end(handlers) ? nullptr : found->second;
}

}  // namespace kafka::fake
