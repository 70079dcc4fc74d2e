// SPDX-License-Identifier: Apache-2.0
// Queue objects.
#pragma once

#include "rdkafka/cpp/cpp_basics.hpp"

namespace kafka::rdkafka::cpp {

/// Takes `queue` over, which is one of `client`. Null for null.
[[nodiscard]] RdKafka::Queue* new_queue(rd_kafka_queue_t* queue, const rd_kafka_t* client);
/// Null for null.
[[nodiscard]] rd_kafka_queue_t* c_queue_of(RdKafka::Queue* queue) noexcept;

}  // namespace kafka::rdkafka::cpp
