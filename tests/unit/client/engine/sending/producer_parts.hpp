// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <mutex>

#include "client/engine/sending/topic_routes.hpp"
#include "support/catch.hpp"

namespace kafka::client {

/// What the parts of producer_engine are built on.
struct producer_parts {
  /// Publishes a view in which the topic has so many partitions.
  void publish(const std::string& name, std::size_t partitions, const error& failure = {}) {
    view.topics[name] = {name, {}, std::vector<partition_view>(partitions, {1, 0}), failure};
    ++view.version;
    routes.publish(routes.make_table(view, std::vector{name}));
  }
  bool appends(const send_permit& permit) {
    const message record{.topic = "t"};
    return records.append(records.queue_of("t", 0), {&record, 1}, 1, nullptr, false, permit).count == 1;
  }

  producer_config config;
  buffer_pool pool;
  accumulator records{config, pool, {[] {}, [] { return steady_time(); }}};
  std::mutex mutex;
  cluster_view view;
  topic_routes routes{config, records, mutex};
};

}  // namespace kafka::client
