// SPDX-License-Identifier: Apache-2.0
// avro_serde and json_serde, through their public calls.
#include <optional>
#include <string>

#include <kafka/avro_serde.hpp>
#include <kafka/fake_cluster.hpp>
#include <kafka/json_serde.hpp>

#include "measure.hpp"
#include "records.hpp"

namespace {

namespace registry = kafka::registry;

template <class ForAvro, class ForJson = ForAvro>
void measure_record(const std::string& name) {
  kafka::fake_cluster cluster({.registry = true});
  cluster.register_schema(name + "-value", read_file(name + ".avsc"));
  cluster.register_schema("other", read_file(name + "-other.avsc"));
  registry::client schemas({.url = cluster.registry_url()});

  const registry::avro_serde<ForAvro> avro(schemas, {.topic = name, .schema = read_file(name + ".avsc")});
  const std::string same = read_file(name + ".bin");
  const std::string other = read_file(name + "-other.bin");
  const ForAvro value = avro.deserialize(same, std::nullopt);
  require_same(name, avro.serialize(value), same);
  require_same(name, avro.serialize(avro.deserialize(other, std::nullopt)), same);
  measure("ours", name, "Avro encode", same.size(), [&] { return avro.serialize(value); });
  measure("ours", name, "Avro decode", same.size(), [&] { return avro.deserialize(same, std::nullopt); });
  measure("ours", name, "Avro decode another version", same.size(),
          [&] { return avro.deserialize(other, std::nullopt); });

  const registry::json_serde<ForJson> json(schemas, {.auto_register = true, .topic = "json"});
  (void)json.serialize({});
  const std::string text = read_file(name + ".json");
  const ForJson plain = json.deserialize(text, std::nullopt);
  require_same(name, json.serialize(plain), text);
  measure("ours", name, "JSON encode", text.size(), [&] { return json.serialize(plain); });
  measure("ours", name, "JSON decode", text.size(), [&] { return json.deserialize(text, std::nullopt); });
}

}  // namespace

int main() {
  measure_record<shop::Order, shop::JsonOrder>("Order");
  measure_record<shop::Tick>("Tick");
  measure_record<shop::Series>("Series");
}
