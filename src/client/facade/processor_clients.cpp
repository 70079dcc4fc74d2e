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

  consumer_engine& engine() noexcept override { return facade_->engine(); }
  group::offsets::positions committed(const std::vector<topic_partition>& partitions,
                                      std::chrono::milliseconds timeout) override {
    return facade_->committed(partitions, timeout, {});
  }
  topic_description describe_topic(const std::string& topic, std::chrono::milliseconds timeout) override {
    return facade_->describe_topic(topic, timeout);
  }
  void keep_alive() override { facade_->keep_alive(); }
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
  return {make_processor_consumer, tool_producer::stalls_of};
}

}  // namespace kafka::client
