// SPDX-License-Identifier: Apache-2.0
// Where librdkafka's clients differ from kafka::producer and kafka::consumer, whatever their properties are. The
// simulations use these rules too.
#pragma once

#include <cstddef>
#include <cstdint>

#include "client/consume/consumer_rules.hpp"
#include "client/produce/produce_rules.hpp"

namespace kafka::rdkafka {

inline constexpr client::produce_rules fixed_produce_rules{.has_notes = true,
                                                           .default_buffer_memory = 1U << 30U,
                                                           .librdkafka_retries = true,
                                                           .omits_unsupported_fields = true};

/// Without idempotence, librdkafka's default for max.in.flight is a million. A thousand batches of a partition fill any
/// link, and are quick to search.
inline constexpr std::int32_t in_flight_default = 1000;
/// With this limit, a record waits a twentieth of a round trip on average.
inline constexpr std::size_t small_requests_default = 10;

inline constexpr client::consumer_rules fixed_consumer_rules{
    .looks_up_assigned_offsets = false,
    .revokes_deleted_topics = true,
    .patterns_match_internal_topics = true,
    .accepts_other_topics = true,
    .times_own_session = true,
    .omits_unsupported_fields = true,
    .commit_retries = {.unknown_topic_attempts = 3, .across_rebalances = false},
    .rereads_after_failover = true};

}  // namespace kafka::rdkafka
