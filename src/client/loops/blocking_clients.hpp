// SPDX-License-Identifier: Apache-2.0
// What transactional_loop needs of the blocking facades, which build on loops/. facade/processor_clients provides it.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include <kafka/admin.hpp>
#include <kafka/consumer.hpp>
#include <kafka/producer.hpp>

#include "base/time.hpp"
#include "client/consume/consumer_rules.hpp"
#include "group/offsets.hpp"

namespace kafka::client {

class consumer_engine;

/// The functions of consumer_facade with the same names.
class blocking_consumer {
 public:
  virtual ~blocking_consumer() = default;

  [[nodiscard]] virtual consumer_engine& engine() noexcept = 0;
  [[nodiscard]] virtual group::offsets::positions committed(const std::vector<topic_partition>& partitions,
                                                            std::chrono::milliseconds timeout) = 0;
  [[nodiscard]] virtual topic_description describe_topic(const std::string& topic,
                                                         std::chrono::milliseconds timeout) = 0;
  virtual void keep_alive() = 0;
  virtual error close(std::chrono::milliseconds timeout) = 0;
  virtual void abandon(steady_time until) noexcept = 0;
};

struct blocking_clients {
  std::unique_ptr<blocking_consumer> (*make_consumer)(consumer_config config, const consumer_rules& rules);
  /// The stalls of producer::metrics(), without starting the health checks of brokers.
  std::vector<stall> (*stalls_of)(const producer& sender);
};

}  // namespace kafka::client
