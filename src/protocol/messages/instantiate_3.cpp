// SPDX-License-Identifier: Apache-2.0
// One of 8 parts, so that no compilation takes long. instantiate_busy.cpp has the messages that must be fast.
#include "protocol/codec_definitions.hpp"
#include "protocol/messages/acls.hpp"
#include "protocol/messages/classic_members.hpp"
#include "protocol/messages/cluster_states.hpp"
#include "protocol/messages/configs.hpp"
#include "protocol/messages/describe_topic_partitions.hpp"
#include "protocol/messages/transactions.hpp"

namespace kafka::protocol {

KAFKA_INSTANTIATE_CODEC(sync_group_request)
KAFKA_INSTANTIATE_CODEC(sync_group_response)
KAFKA_INSTANTIATE_CODEC(init_producer_id_request)
KAFKA_INSTANTIATE_CODEC(init_producer_id_response)
KAFKA_INSTANTIATE_CODEC(delete_acls_request)
KAFKA_INSTANTIATE_CODEC(delete_acls_response)
KAFKA_INSTANTIATE_CODEC(incremental_alter_configs_request)
KAFKA_INSTANTIATE_CODEC(incremental_alter_configs_response)
KAFKA_INSTANTIATE_CODEC(describe_cluster_request)
KAFKA_INSTANTIATE_CODEC(describe_cluster_response)
KAFKA_INSTANTIATE_CODEC(describe_topic_partitions_request)
KAFKA_INSTANTIATE_CODEC(describe_topic_partitions_response)

}  // namespace kafka::protocol
