// SPDX-License-Identifier: Apache-2.0
// avro_serde and json_serde with handwritten structs, and to_json, through their public calls.
#include "own_serdes.hpp"

#include <chrono>
#include <optional>
#include <string>

#include <kafka/consumer.hpp>
#include <kafka/json_serde.hpp>

#include "records.hpp"

namespace {

template <class T>
void measure_json(const std::string& name) {
  record_registry with(name);
  const kafka::registry::json_serde<T> json(with.schemas, {.auto_register = true, .topic = "json"});
  (void)json.serialize({});
  const std::string text = read_file(name + ".json");
  const T plain = json.deserialize(text, std::nullopt);
  require_same(name, json.serialize(plain), text);
  measure("ours", name, "JSON encode", text.size(), [&] { return json.serialize(plain); });
  measure("ours", name, "JSON decode", text.size(), [&] { return json.deserialize(text, std::nullopt); });
}

void measure_to_json(const std::string& name) {
  record_registry with(name);
  const std::string framed = read_file(name + ".bin");
  with.cluster.create_topic(name);
  with.cluster.append(name, 0, {{.value = framed}});
  kafka::consumer reader({.bootstrap_servers = with.cluster.bootstrap_servers()});
  reader.assign_topics({name}, kafka::position::oldest());
  const kafka::records polled = reader.poll(std::chrono::seconds(30));
  if (polled.empty()) throw std::runtime_error("the record has not arrived");
  const kafka::record_view record = *polled.begin();
  measure("ours", name, "Avro to JSON", framed.size(), [&] { return with.schemas.to_json(record); });
}

template <class ForAvro, class ForJson = ForAvro>
void measure_record(const std::string& name) {
  measure_avro<ForAvro>("ours", name, read_file(name + ".avsc"));
  measure_json<ForJson>(name);
  measure_to_json(name);
}

}  // namespace

int main() {
  measure_record<shop::Order, shop::JsonOrder>("Order");
  measure_record<shop::Tick>("Tick");
  measure_record<shop::Series>("Series");
}
