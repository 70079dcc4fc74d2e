// SPDX-License-Identifier: Apache-2.0
// One of 8 parts, so that no compilation takes long. instantiate_busy.cpp has the messages that must be fast.
#include "protocol/codec_definitions.hpp"
#include "protocol/messages/classic_members.hpp"
#include "protocol/messages/client_quotas.hpp"
#include "protocol/messages/group_descriptions.hpp"
#include "protocol/messages/topic_changes.hpp"
#include "protocol/messages/transactions.hpp"

namespace kafka::protocol {

KAFKA_INSTANTIATE_CODEC(join_group_request)
KAFKA_INSTANTIATE_CODEC(join_group_response)
KAFKA_INSTANTIATE_CODEC(create_topics_request)
KAFKA_INSTANTIATE_CODEC(create_topics_response)
KAFKA_INSTANTIATE_CODEC(txn_offset_commit_request)
KAFKA_INSTANTIATE_CODEC(txn_offset_commit_response)
KAFKA_INSTANTIATE_CODEC(create_partitions_request)
KAFKA_INSTANTIATE_CODEC(create_partitions_response)
KAFKA_INSTANTIATE_CODEC(alter_client_quotas_request)
KAFKA_INSTANTIATE_CODEC(alter_client_quotas_response)
KAFKA_INSTANTIATE_CODEC(consumer_group_describe_request)
KAFKA_INSTANTIATE_CODEC(consumer_group_describe_response)

}  // namespace kafka::protocol
