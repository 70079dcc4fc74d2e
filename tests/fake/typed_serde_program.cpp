// SPDX-License-Identifier: Apache-2.0
// Reads orders with one serde and writes them with another, for the comparison with other serializers.
// Usage: typed_serde_program BOOTSTRAP_SERVERS REGISTRY_URL avro|json FROM_TOPIC TO_TOPIC [latest]
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iostream>
#include <map>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include <kafka/avro_serde.hpp>
#include <kafka/consumer.hpp>
#include <kafka/json_serde.hpp>
#include <kafka/producer.hpp>

namespace shop {

BOOST_DEFINE_ENUM_CLASS(Status, NEW, PAID)
struct Line {
  std::string sku;
  std::int64_t count = 0;
};
struct Order {
  kafka::uuid id;
  kafka::decimal total;
  Status status = Status::NEW;
  std::chrono::sys_time<std::chrono::microseconds> at;
  std::chrono::sys_days due;
  std::vector<Line> lines;
  std::map<std::string, std::variant<double, std::string>> extras;
  std::optional<std::string> note;
};
BOOST_DESCRIBE_STRUCT(Line, (), (sku, count))
BOOST_DESCRIBE_STRUCT(Order, (), (id, total, status, at, due, lines, extras, note))

}  // namespace shop

int main(int argc, char** argv) try {
  namespace registry = kafka::registry;
  using serde = registry::basic_serde<shop::Order>;
  if (argc < 6) return 2;
  registry::client schemas({.url = argv[2]});
  const auto serde_with = [&](const registry::serde_config& settings) {
    if (argv[3] == std::string("avro")) return serde(registry::avro_serde<shop::Order>(schemas, settings));
    return serde(registry::json_serde<shop::Order>(schemas, settings));
  };
  const serde from = serde_with({.topic = argv[4], .validate = true});
  const serde to = serde_with({.auto_register = argc == 6, .topic = argv[5], .use_latest = argc > 6, .validate = true});
  kafka::producer producer({.bootstrap_servers = argv[1]});
  kafka::consumer consumer({.bootstrap_servers = argv[1]});
  const auto partitions = consumer.partitions_of(argv[4]);
  consumer.assign_topics({argv[4]}, kafka::position::oldest());
  while (!std::ranges::all_of(partitions, [&](const auto& each) { return consumer.is_at_end(each); })) {
    for (const kafka::record_view& record : consumer.poll(std::chrono::milliseconds(100)))
      producer.send(argv[5], nullptr, to.serialize(from.deserialize(record)));
  }
  if (const kafka::error failure = producer.close()) throw failure;
  return 0;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
