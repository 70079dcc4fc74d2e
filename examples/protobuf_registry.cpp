// SPDX-License-Identifier: Apache-2.0
// Writes and reads a Protobuf message in the format of Confluent's serializers, with the code that protoc generates.
// Usage: protobuf_registry BOOTSTRAP_SERVERS REGISTRY_URL
#include <iostream>
#include <kafka/kafka.hpp>
#include <kafka/protobuf_serde.hpp>

#include "order.pb.h"

int main(int argc, char** argv) try {
  if (argc != 3) return 2;
  kafka::producer producer({.bootstrap_servers = argv[1]});
  shop::Order order;
  order.set_item("apples");
  order.set_count(3);

  kafka::registry::client schemas({.url = argv[2]});
  kafka::registry::protobuf_serde<shop::Order> orders(schemas, {.auto_register = true, .topic = "orders"});
  const kafka::delivery sent = producer.send("orders", nullptr, orders.serialize(order));

  kafka::consumer consumer({.bootstrap_servers = argv[1], .offset_reset = kafka::offset_reset::earliest});
  consumer.assign({{.topic = "orders", .partition = sent.partition, .from = kafka::position::oldest()}});
  for (std::int64_t offset = -1; offset < sent.offset;) {
    for (const kafka::record_view& record : consumer.poll(std::chrono::seconds(1))) {
      offset = record.offset();
      const shop::Order read = orders.deserialize(record);  // throws if the value is not an Order
      std::cout << read.count() << ' ' << read.item() << '\n';
    }
  }
  return 0;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
