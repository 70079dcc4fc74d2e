// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <kafka/api_key.hpp>

#include "fake/call.hpp"

namespace kafka::fake {

/// Answers a call, or lets it wait. `as<its request>()` is never null in a handler, except for ApiVersions.
using handler_function = void (*)(call& one);

/// Null for an API that this cluster does not handle.
[[nodiscard]] handler_function find_handler(api_key key) noexcept;

// Each is in the file of handlers/ that has the name of its message's header.
void handle_add_offsets_to_txn(call& one);
void handle_add_partitions_to_txn(call& one);
void handle_alter_client_quotas(call& one);
void handle_alter_partition_reassignments(call& one);
void handle_alter_share_group_offsets(call& one);
void handle_alter_user_scram_credentials(call& one);
void handle_api_versions(call& one);
void handle_consumer_group_describe(call& one);
void handle_consumer_group_heartbeat(call& one);
void handle_create_acls(call& one);
void handle_create_partitions(call& one);
void handle_create_topics(call& one);
void handle_delete_acls(call& one);
void handle_delete_groups(call& one);
void handle_delete_records(call& one);
void handle_delete_share_group_offsets(call& one);
void handle_delete_topics(call& one);
void handle_describe_acls(call& one);
void handle_describe_client_quotas(call& one);
void handle_describe_cluster(call& one);
void handle_describe_configs(call& one);
void handle_describe_groups(call& one);
void handle_describe_log_dirs(call& one);
void handle_describe_producers(call& one);
void handle_describe_quorum(call& one);
void handle_describe_share_group_offsets(call& one);
void handle_describe_transactions(call& one);
void handle_describe_user_scram_credentials(call& one);
void handle_elect_leaders(call& one);
void handle_end_txn(call& one);
void handle_fetch(call& one);
void handle_find_coordinator(call& one);
void handle_get_telemetry_subscriptions(call& one);
void handle_heartbeat(call& one);
void handle_incremental_alter_configs(call& one);
void handle_init_producer_id(call& one);
void handle_join_group(call& one);
void handle_leave_group(call& one);
void handle_list_groups(call& one);
void handle_list_offsets(call& one);
void handle_list_partition_reassignments(call& one);
void handle_list_transactions(call& one);
void handle_metadata(call& one);
void handle_offset_commit(call& one);
void handle_offset_delete(call& one);
void handle_offset_fetch(call& one);
void handle_offset_for_leader_epoch(call& one);
void handle_produce(call& one);
void handle_push_telemetry(call& one);
void handle_sasl_authenticate(call& one);
void handle_sasl_handshake(call& one);
void handle_share_acknowledge(call& one);
void handle_share_fetch(call& one);
void handle_share_group_describe(call& one);
void handle_share_group_heartbeat(call& one);
void handle_streams_group_describe(call& one);
void handle_sync_group(call& one);
void handle_txn_offset_commit(call& one);
void handle_update_features(call& one);
void handle_write_txn_markers(call& one);

}  // namespace kafka::fake
