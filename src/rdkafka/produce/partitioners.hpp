// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <cstdint>

#include "rdkafka/config/conf.hpp"
#include "rdkafka/produce/sent_messages.hpp"

namespace kafka::rdkafka {

/// The partitioner of a topic, as its settings describe it.
class partitioner {
 public:
  partitioner(const rd_kafka_conf_t& conf, const rd_kafka_topic_conf_t& topic);

  /// Whether the message goes wherever the last one of its kind went, so that batches fill.
  [[nodiscard]] bool is_sticky(const sent_message& message) const noexcept {
    return is_sticky_ &&
           (!message.has_key || (message.key_size == 0 && call_ == rd_kafka_msg_partitioner_consistent_random));
  }
  [[nodiscard]] std::int32_t choose(sent_message& message, std::int32_t count) const {
    return call_(message.topic, message.key(), message.key_size, count, message.topic->conf.opaque, message.opaque);
  }

 private:
  decltype(rd_kafka_topic_conf_t::partitioner) call_;
  bool is_sticky_;
};

}  // namespace kafka::rdkafka
