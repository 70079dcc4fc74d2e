// SPDX-License-Identifier: Apache-2.0
// Apart from the others, so that only programs with share groups link them.
#include "protocol/codec_definitions.hpp"
#include "protocol/messages/group_members.hpp"
#include "protocol/messages/share_offsets.hpp"
#include "protocol/messages/share_records.hpp"

namespace kafka::protocol {

KAFKA_INSTANTIATE_FOR_CLIENT(share_group_heartbeat_request)
KAFKA_INSTANTIATE_FOR_CLIENT(share_fetch_request)
KAFKA_INSTANTIATE_FOR_CLIENT(share_acknowledge_request)
KAFKA_INSTANTIATE_FOR_CLIENT(describe_share_group_offsets_request)
KAFKA_INSTANTIATE_FOR_CLIENT(alter_share_group_offsets_request)
KAFKA_INSTANTIATE_FOR_CLIENT(delete_share_group_offsets_request)

}  // namespace kafka::protocol
