// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <atomic>
#include <cstdint>

#include "client/cluster/cluster_view.hpp"
#include "rdkafka/config/conf.hpp"
#include "rdkafka/produce/sent_messages.hpp"

namespace kafka::rdkafka {

/// The partitioner of a topic, as its settings describe it.
class partitioner {
 public:
  partitioner(const rd_kafka_conf_t& conf, const rd_kafka_topic_conf_t& topic);

  /// Messages without a key stay with one partition for a while, so that batches fill. Thread-safe.
  [[nodiscard]] std::int32_t choose(const outgoing& message, const client::topic_view& topic);

 private:
  const decltype(rd_kafka_topic_conf_t::partitioner) call_;
  const std::int64_t sticky_us_;
  std::atomic<std::int32_t> sticky_{-1};
  std::atomic<std::int64_t> chosen_at_us_{0};
};

}  // namespace kafka::rdkafka
