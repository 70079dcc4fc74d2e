// SPDX-License-Identifier: Apache-2.0
// The statistics of a client, as JSON with librdkafka's fields.
#pragma once

#include <string>

#include <librdkafka/rdkafka.h>

namespace kafka::rdkafka {

/// Starts new windows.
[[nodiscard]] std::string statistics_of(rd_kafka_t& client);

}  // namespace kafka::rdkafka
