// SPDX-License-Identifier: Apache-2.0
// One of 8 parts, so that no compilation takes long. instantiate_busy.cpp has the messages that must be fast.
#include "protocol/codec_definitions.hpp"
#include "protocol/messages/configs.hpp"
#include "protocol/messages/group_descriptions.hpp"
#include "protocol/messages/group_members.hpp"
#include "protocol/messages/offset_for_leader_epoch.hpp"
#include "protocol/messages/partition_reassignments.hpp"
#include "protocol/messages/transaction_states.hpp"
#include "protocol/messages/transactions.hpp"

namespace kafka::protocol {

KAFKA_INSTANTIATE_CODEC(describe_groups_request)
KAFKA_INSTANTIATE_CODEC(describe_groups_response)
KAFKA_INSTANTIATE_CODEC(offset_for_leader_epoch_request)
KAFKA_INSTANTIATE_CODEC(offset_for_leader_epoch_response)
KAFKA_INSTANTIATE_CODEC(describe_configs_request)
KAFKA_INSTANTIATE_CODEC(describe_configs_response)
KAFKA_INSTANTIATE_CODEC(alter_partition_reassignments_request)
KAFKA_INSTANTIATE_CODEC(alter_partition_reassignments_response)
KAFKA_INSTANTIATE_CODEC(describe_producers_request)
KAFKA_INSTANTIATE_CODEC(describe_producers_response)
KAFKA_INSTANTIATE_CODEC(write_txn_markers_request)
KAFKA_INSTANTIATE_CODEC(write_txn_markers_response)

}  // namespace kafka::protocol
