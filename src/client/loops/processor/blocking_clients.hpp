// SPDX-License-Identifier: Apache-2.0
// What blocking_processor needs of the blocking facades, which build on loops/. facade/processor_clients provides it.
#pragma once

#include <chrono>
#include <memory>

#include <kafka/consumer.hpp>
#include <kafka/producer.hpp>

#include "base/time.hpp"
#include "client/consume/consumer_rules.hpp"

namespace kafka::client {

class consumer_engine;
class producer_engine;

/// The functions of consumer_facade with the same names.
class blocking_consumer {
 public:
  virtual ~blocking_consumer() = default;

  [[nodiscard]] virtual std::shared_ptr<consumer_engine> engine() = 0;
  virtual error close(std::chrono::milliseconds timeout) = 0;
  virtual void abandon(steady_time until) noexcept = 0;
};

struct blocking_clients {
  std::unique_ptr<blocking_consumer> (*make_consumer)(consumer_config config, const consumer_rules& rules);
  std::shared_ptr<producer_engine> (*engine_of)(const producer& sender);
};

}  // namespace kafka::client
