// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>
#include <future>
#include <kafka/fake_cluster.hpp>
#include <kafka/producer.hpp>
#include <memory>
#include <string>
#include <vector>

#include "support/catch.hpp"
#include "support/hold_point.hpp"

namespace kafka::test {

/// The outcome of one record.
class record_outcome {
 public:
  [[nodiscard]] delivery_callback callback() const {
    return [to = promise_](const delivery_result& result) { to->set_value(result.error()); };
  }
  [[nodiscard]] bool is_known(std::chrono::seconds within = {}) const {
    return future_.wait_for(within) == std::future_status::ready;
  }
  [[nodiscard]] error get() const {
    REQUIRE(is_known(std::chrono::seconds(30)));
    return future_.get();
  }

 private:
  std::shared_ptr<std::promise<error>> promise_ = std::make_shared<std::promise<error>>();
  std::shared_future<error> future_ = promise_->get_future();
};

/// A cluster with the topic "t", and the settings of a producer that sends only when it is made to.
struct producer_scene {
  producer_scene() {
    cluster.create_topic("t");
    config.bootstrap_servers = cluster.bootstrap_servers();
    config.linger = std::chrono::minutes(1);
    config.log = [](log_level, std::string_view) {};
  }
  [[nodiscard]] static message keyed(std::string_view key) { return {.topic = "t", .key = key}; }
  /// The keys in the log, whether committed or not.
  [[nodiscard]] std::string written() const {
    std::string out;
    for (const fake_record& one : cluster.records("t", 0)) out += one.key.value_or("");
    return out;
  }
  /// Makes the hook, or else the partitioner, call `action` for each record.
  void call_from(bool hook, const std::function<void(const message&)>& action) {
    if (hook) {
      config.on_send = [action](const message& record, header_list&) { return action(record), record_observer(); };
    } else {
      config.custom_partitioner = [action](const message& record, auto&&...) { return action(record), 0; };
    }
  }

  fake_cluster cluster;
  producer_config config;
  hold_point hold;
};

}  // namespace kafka::test
