// SPDX-License-Identifier: Apache-2.0
#pragma once

#include "client/engine/sending/declared_topic.hpp"
#include "rdkafka/config/conf.hpp"

namespace kafka::rdkafka {

/// The partitioner that the settings of the topic describe. Messages without a key stay with one partition for a
/// while, so that batches fill; the application's function is not asked about them.
[[nodiscard]] client::declared_topic::partitioner partitioner_of(const rd_kafka_conf_t& conf,
                                                                 const rd_kafka_topic_t& topic);

}  // namespace kafka::rdkafka
