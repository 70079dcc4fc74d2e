// SPDX-License-Identifier: Apache-2.0
// Writes and reads Avro records in the format of Confluent's serializers. The program adds a product and a tombstone to
// the topic "products", and then prints the whole topic, whichever schema versions it has.
// Usage: avro_registry BOOTSTRAP_SERVERS REGISTRY_URL
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iostream>
#include <kafka/avro_serde.hpp>
#include <kafka/consumer.hpp>
#include <kafka/producer.hpp>
#include <string>

namespace {

struct money {
  std::int64_t cents = 0;
  std::string currency;
};
struct product {
  std::string name;
  money price;
  std::string unit;
};
BOOST_DESCRIBE_STRUCT(money, (), (cents, currency))
BOOST_DESCRIBE_STRUCT(product, (), (name, price, unit))

constexpr const char* money_schema = R"({"type": "record", "name": "Money", "namespace": "shop", "fields": [
  {"name": "cents", "type": "long"},
  {"name": "currency", "type": "string"}]})";

// Older versions have no unit. Only a schema can give a default to a member that is not optional.
constexpr const char* product_schema = R"({"type": "record", "name": "Product", "namespace": "shop", "fields": [
  {"name": "name", "type": "string"},
  {"name": "price", "type": "shop.Money"},
  {"name": "unit", "type": "string", "default": "piece"}]})";

/// Skips a damaged record; order_service.cpp shows how to keep such records. Any other failure ends the program,
/// because the record may be valid: the registry may be down or the wrong one, or the schema may need a newer program.
void print(const kafka::record_view& record, const kafka::registry::avro_serde<product>& products) {
  if (record.value().is_null()) {
    std::cout << record.key() << ": deleted\n";
    return;
  }
  try {
    const product item = products.deserialize(record);
    std::cout << record.key() << ": " << item.name << ", " << item.price.cents << ' ' << item.price.currency
              << " cents per " << item.unit << '\n';
  } catch (const kafka::error& failure) {
    if (failure != kafka::client_errc::malformed_record) throw;
    std::cerr << "skipped " << failure.cause() << '\n';
  }
}

}  // namespace

int main(int argc, char** argv) try {
  if (argc != 3) {
    std::cerr << "usage: avro_registry BOOTSTRAP_SERVERS REGISTRY_URL\n";
    return 2;
  }
  kafka::producer producer({.bootstrap_servers = argv[1]});
  const product apples{.name = "apples", .price = {249, "EUR"}, .unit = "kg"};

  kafka::registry::client schemas({.url = argv[2]});
  const kafka::registry::avro_serde<product> products(schemas, {.auto_register = true,
                                                                .topic = "products",
                                                                .schema = product_schema,
                                                                .references = {{"shop.Money", money_schema}}});
  producer.send("products", "product-1", products.serialize(apples));
  producer.send("products", "product-2", nullptr);  // a tombstone has no schema id
  if (const kafka::error failure = producer.close()) throw failure;

  kafka::consumer consumer({.bootstrap_servers = argv[1], .offset_reset = kafka::offset_reset::earliest});
  const auto partitions = consumer.partitions_of("products");
  consumer.assign_topics({"products"}, kafka::position::oldest());
  const auto is_at_end = [&](const kafka::topic_partition& partition) { return consumer.is_at_end(partition); };
  while (!std::ranges::all_of(partitions, is_at_end)) {
    for (const kafka::record_view& record : consumer.poll(std::chrono::milliseconds(100))) print(record, products);
  }
  if (const kafka::error failure = consumer.close()) throw failure;
  return 0;
} catch (const std::exception& failure) {
  std::cerr << failure.what() << '\n';
  return 1;
}
