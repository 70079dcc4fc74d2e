// SPDX-License-Identifier: Apache-2.0
// One of 8 parts, so that no compilation takes long. instantiate_busy.cpp has the messages that must be fast.
#include "protocol/codec_definitions.hpp"
#include "protocol/messages/cluster_states.hpp"
#include "protocol/messages/group_offsets.hpp"
#include "protocol/messages/sasl.hpp"
#include "protocol/messages/transaction_states.hpp"
#include "protocol/messages/transactions.hpp"

namespace kafka::protocol {

KAFKA_INSTANTIATE_CODEC(sasl_handshake_request)
KAFKA_INSTANTIATE_CODEC(sasl_handshake_response)
KAFKA_INSTANTIATE_CODEC(add_offsets_to_txn_request)
KAFKA_INSTANTIATE_CODEC(add_offsets_to_txn_response)
KAFKA_INSTANTIATE_CODEC(describe_log_dirs_request)
KAFKA_INSTANTIATE_CODEC(describe_log_dirs_response)
KAFKA_INSTANTIATE_CODEC(offset_delete_request)
KAFKA_INSTANTIATE_CODEC(offset_delete_response)
KAFKA_INSTANTIATE_CODEC(list_transactions_request)
KAFKA_INSTANTIATE_CODEC(list_transactions_response)

}  // namespace kafka::protocol
