// SPDX-License-Identifier: Apache-2.0
// What producers and consumers need besides instantiate_busy.cpp.
#include "protocol/codec_definitions.hpp"
#include "protocol/messages/api_versions.hpp"
#include "protocol/messages/classic_members.hpp"
#include "protocol/messages/consumer_protocol.hpp"
#include "protocol/messages/find_coordinator.hpp"
#include "protocol/messages/group_descriptions.hpp"
#include "protocol/messages/group_members.hpp"
#include "protocol/messages/offset_for_leader_epoch.hpp"
#include "protocol/messages/sasl.hpp"
#include "protocol/messages/telemetry.hpp"
#include "protocol/messages/transactions.hpp"

namespace kafka::protocol {

KAFKA_INSTANTIATE_FOR_CLIENT(find_coordinator_request)
KAFKA_INSTANTIATE_FOR_CLIENT(join_group_request)
KAFKA_INSTANTIATE_FOR_CLIENT(heartbeat_request)
KAFKA_INSTANTIATE_FOR_CLIENT(leave_group_request)
KAFKA_INSTANTIATE_FOR_CLIENT(sync_group_request)
KAFKA_INSTANTIATE_FOR_CLIENT(describe_groups_request)
KAFKA_INSTANTIATE_FOR_CLIENT(sasl_handshake_request)
KAFKA_INSTANTIATE_FOR_CLIENT(api_versions_request)
KAFKA_INSTANTIATE_FOR_CLIENT(init_producer_id_request)
KAFKA_INSTANTIATE_FOR_CLIENT(offset_for_leader_epoch_request)
KAFKA_INSTANTIATE_FOR_CLIENT(add_partitions_to_txn_request)
KAFKA_INSTANTIATE_FOR_CLIENT(add_offsets_to_txn_request)
KAFKA_INSTANTIATE_FOR_CLIENT(end_txn_request)
KAFKA_INSTANTIATE_FOR_CLIENT(txn_offset_commit_request)
KAFKA_INSTANTIATE_FOR_CLIENT(sasl_authenticate_request)
KAFKA_INSTANTIATE_FOR_CLIENT(consumer_group_heartbeat_request)
KAFKA_INSTANTIATE_FOR_CLIENT(consumer_group_describe_request)
KAFKA_INSTANTIATE_FOR_CLIENT(get_telemetry_subscriptions_request)
KAFKA_INSTANTIATE_FOR_CLIENT(push_telemetry_request)
KAFKA_INSTANTIATE_ENCODER(consumer_protocol_subscription)
KAFKA_INSTANTIATE_DECODER(consumer_protocol_subscription)
KAFKA_INSTANTIATE_ENCODER(consumer_protocol_assignment)
KAFKA_INSTANTIATE_DECODER(consumer_protocol_assignment)

}  // namespace kafka::protocol
