// SPDX-License-Identifier: Apache-2.0
// What librdkafka's properties mean for the clients of this library. All functions throw kafka::error (invalid_config).
#pragma once

#include <kafka/config.hpp>

#include "rdkafka/handle/handle.hpp"

namespace kafka::rdkafka {

/// Refuse the combinations that librdkafka refuses.
void check_client(rd_kafka_t& client, bool shares);
void check_topic(const rd_kafka_conf_t& conf, const rd_kafka_topic_conf_t& topic);

[[nodiscard]] producer_config producer_settings(rd_kafka_t& client, const rd_kafka_topic_conf_t& topic);
[[nodiscard]] consumer_config consumer_settings(rd_kafka_t& client);
[[nodiscard]] admin_config admin_settings(rd_kafka_t& client);
[[nodiscard]] offset_reset reset_of(const rd_kafka_topic_conf_t& topic);

}  // namespace kafka::rdkafka
