// SPDX-License-Identifier: Apache-2.0
// What becomes of a request whose broker lacks the API, or the version that the request needs. Pure.
#pragma once

#include <cstdint>

#include "client/cluster/wire.hpp"

namespace kafka::client {

/// Resets the fields that `version` lacks and that no caller depends on. Returns whether an OffsetFetch request no
/// longer asks for stable offsets.
bool fit_to_version(any_request& request, std::int16_t version);

/// Also resets those that librdkafka leaves out, although the request then does less: the member of a transaction's
/// offsets, and the instance id of a static member. Returns whether a JoinGroup request has lost its instance id.
bool omit_as_librdkafka(any_request& request, std::int16_t version);

/// Why a request cannot be sent to this broker, with the release of Kafka that could take it. `why` is the error of
/// encoding it; no error if both sides have no version in common.
[[nodiscard]] error explain_unsendable(const outgoing& request, api_key key, const protocol::api_versions& broker,
                                       const error& why = {});

}  // namespace kafka::client
