// SPDX-License-Identifier: Apache-2.0
// The messages that are sent all the time, or whose size grows with the cluster. They are compiled for speed, and all
// others for size.
#include "protocol/codec_definitions.hpp"
#include "protocol/messages/fetch.hpp"
#include "protocol/messages/group_offsets.hpp"
#include "protocol/messages/headers.hpp"
#include "protocol/messages/list_offsets.hpp"
#include "protocol/messages/metadata.hpp"
#include "protocol/messages/produce.hpp"

namespace kafka::protocol {

KAFKA_INSTANTIATE_FOR_CLIENT(produce_request)
KAFKA_INSTANTIATE_FOR_CLIENT(fetch_request)
KAFKA_INSTANTIATE_FOR_CLIENT(metadata_request)
KAFKA_INSTANTIATE_FOR_CLIENT(list_offsets_request)
KAFKA_INSTANTIATE_FOR_CLIENT(offset_commit_request)
KAFKA_INSTANTIATE_FOR_CLIENT(offset_fetch_request)
KAFKA_INSTANTIATE_ENCODER(request_header)
KAFKA_INSTANTIATE_DECODER(response_header)

}  // namespace kafka::protocol
