// SPDX-License-Identifier: Apache-2.0
// Writes and reads a Protobuf message in the format of Confluent's serializers, with the code that protoc generates.
// Usage: protobuf_registry BOOTSTRAP_SERVERS REGISTRY_URL ORDER_PROTO
#include <fstream>
#include <iostream>
#include <kafka/kafka.hpp>
#include <kafka/registry.hpp>
#include <sstream>
#include <stdexcept>

#include "order.pb.h"

namespace registry = kafka::registry;

std::string serialize(const shop::Order& order, std::int32_t schema_id) {
  std::string value;
  registry::append_frame(value, {schema_id}, std::vector{shop::Order::descriptor()->index()});
  if (!order.AppendToString(&value)) throw std::length_error("the order is too large");
  return value;
}

bool deserialize(registry::client& schemas, const kafka::record_view& record, shop::Order& order) {
  auto frame = registry::read_frame(record.value(), record.headers().find(registry::value_schema_header));
  if (!frame || schemas.by_id(frame->id)->schema.type != registry::schema_type::protobuf) return false;
  std::vector<std::int32_t> indexes;  // which message of the schema it is; this topic has only one
  return registry::take_message_indexes(*frame, indexes) &&
         order.ParseFromArray(frame->payload.data(), static_cast<int>(frame->payload.size()));
}

int main(int argc, char** argv) try {
  if (argc != 4) return 2;
  std::ostringstream text;
  text << std::ifstream(argv[3]).rdbuf();
  registry::client schemas({.url = argv[2]});
  const std::int32_t id = schemas.register_schema("orders-value", {registry::schema_type::protobuf, text.str()})->id;

  shop::Order order;
  order.set_item("apples");
  order.set_count(3);
  kafka::producer producer({.bootstrap_servers = argv[1]});
  const kafka::delivery sent = producer.send("orders", nullptr, serialize(order, id));

  kafka::consumer consumer({.bootstrap_servers = argv[1]});
  consumer.assign({{.topic = "orders", .partition = sent.partition, .from = kafka::position::at(sent.offset)}});
  for (const kafka::record_view& record : consumer.poll(std::chrono::seconds(30))) {
    if (shop::Order read; deserialize(schemas, record, read)) std::cout << read.count() << ' ' << read.item() << '\n';
  }
  return 0;
} catch (const kafka::error& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
