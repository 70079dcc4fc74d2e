// SPDX-License-Identifier: Apache-2.0
// Where librdkafka's clients differ from kafka::producer and kafka::consumer, whatever their properties are. The
// simulations use these rules too.
#pragma once

#include "client/consume/consumer_rules.hpp"
#include "client/produce/produce_rules.hpp"

namespace kafka::rdkafka {

inline constexpr client::produce_rules fixed_produce_rules{
    .has_notes = true, .librdkafka_retries = true, .omits_unsupported_fields = true};

inline constexpr client::consumer_rules fixed_consumer_rules{
    .looks_up_assigned_offsets = false,
    .revokes_deleted_topics = true,
    .patterns_match_internal_topics = true,
    .times_own_session = true,
    .omits_unsupported_fields = true,
    .commit_retries = {.unknown_topic_attempts = 3, .across_rebalances = false},
    .rereads_after_failover = true};

}  // namespace kafka::rdkafka
