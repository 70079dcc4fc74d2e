// SPDX-License-Identifier: Apache-2.0
// The tutorial's sender: `send [PROPERTIES]` sends an order for each input line of the form `ID ITEM`.
#include <atomic>
#include <iostream>
#include <kafka/avro_serde.hpp>
#include <kafka/producer.hpp>
#include <kafka/properties.hpp>

#include "tutorial_records.hpp"

int main(int argc, char** argv) try {
  const std::string file = argc > 1 ? argv[1] : "client.properties";
  kafka::producer_config config;
  if (const kafka::error failure = kafka::load_properties(file, config)) throw failure;
  kafka::registry::config registry;
  if (const kafka::error failure = kafka::registry::load_properties(file, registry)) throw failure;

  kafka::registry::client schemas(registry);
  const kafka::registry::avro_serde<Order> orders(schemas, {.auto_register = true, .topic = "orders"});
  std::atomic<int> failed = 0;  // must outlive the producer, whose callbacks use it
  kafka::producer producer(config);
  for (std::string id, item; std::cin >> id >> item;) {
    const std::string value = orders.serialize(Order{item});
    producer.send({.topic = "orders", .key = id, .value = value}, [&failed, id](const kafka::delivery_result& result) {
      if (result) return;
      std::cerr << id << ": " << result.error().what() << '\n';
      ++failed;
    });
  }
  if (const kafka::error failure = producer.close()) throw failure;
  return failed == 0 ? 0 : 1;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
