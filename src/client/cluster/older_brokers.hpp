// SPDX-License-Identifier: Apache-2.0
// Adapts a request to a broker that lacks the version that the request needs, or explains why it cannot be sent. Pure.
#pragma once

#include <cstdint>

#include "client/cluster/wire.hpp"

namespace kafka::client {

/// Resets the fields that `version` lacks and that no caller depends on. Returns whether an OffsetFetch request no
/// longer requires stable offsets.
bool fit_to_version(any_request& request, std::int16_t version);

/// Resets the further fields that `version` lacks and that librdkafka leaves out, although the request then does less:
/// the generation and member id in TxnOffsetCommit, and the instance id of a static member. Returns whether a JoinGroup
/// request has lost its instance id.
bool omit_as_librdkafka(any_request& request, std::int16_t version);

/// The error for a request that cannot be sent to this broker. If a newer broker would help, it names the release of
/// Kafka that is needed. `why` is the error from encoding the request, or empty if client and broker have no version in
/// common.
[[nodiscard]] error explain_unsendable(const outgoing& request, api_key key, const protocol::api_versions& broker,
                                       const error& why = {});

}  // namespace kafka::client
