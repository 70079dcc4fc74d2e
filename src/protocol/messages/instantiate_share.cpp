// SPDX-License-Identifier: Apache-2.0
// Apart from the others, so that only programs with share groups link them.
#include "protocol/codec_definitions.hpp"
#include "protocol/messages/group_members.hpp"
#include "protocol/messages/share_offsets.hpp"
#include "protocol/messages/share_records.hpp"

namespace kafka::protocol {

KAFKA_INSTANTIATE_CODEC(share_group_heartbeat_request)
KAFKA_INSTANTIATE_CODEC(share_group_heartbeat_response)
KAFKA_INSTANTIATE_CODEC(share_fetch_request)
KAFKA_INSTANTIATE_CODEC(share_fetch_response)
KAFKA_INSTANTIATE_CODEC(share_acknowledge_request)
KAFKA_INSTANTIATE_CODEC(share_acknowledge_response)
KAFKA_INSTANTIATE_CODEC(describe_share_group_offsets_request)
KAFKA_INSTANTIATE_CODEC(describe_share_group_offsets_response)
KAFKA_INSTANTIATE_CODEC(alter_share_group_offsets_request)
KAFKA_INSTANTIATE_CODEC(alter_share_group_offsets_response)
KAFKA_INSTANTIATE_CODEC(delete_share_group_offsets_request)
KAFKA_INSTANTIATE_CODEC(delete_share_group_offsets_response)

}  // namespace kafka::protocol
