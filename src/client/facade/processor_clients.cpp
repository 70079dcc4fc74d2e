// SPDX-License-Identifier: Apache-2.0
#include "client/facade/processor_clients.hpp"

#include <utility>

#include "client/facade/consumer_facade.hpp"
#include "client/facade/tool_producer.hpp"

namespace kafka::client {

namespace {

class processor_consumer final : public blocking_consumer {
 public:
  explicit processor_consumer(std::shared_ptr<consumer_facade> facade) : facade_(std::move(facade)) {}

  std::shared_ptr<consumer_engine> engine() override {
    return std::static_pointer_cast<consumer_engine>(facade_->engine().shared_from_this());
  }
  error close(std::chrono::milliseconds timeout) override { return facade_->close(timeout); }
  void abandon(steady_time until) noexcept override { facade_->abandon(until); }

 private:
  const std::shared_ptr<consumer_facade> facade_;
};

std::unique_ptr<blocking_consumer> make_processor_consumer(consumer_config config, const consumer_rules& rules) {
  return std::make_unique<processor_consumer>(consumer_facade::make(std::move(config), rules));
}

}  // namespace

blocking_clients processor_clients() noexcept {
  return {make_processor_consumer, tool_producer::engine_of};
}

}  // namespace kafka::client
