// SPDX-License-Identifier: Apache-2.0
// What bench/serdes measures both for handwritten structs and for generated ones.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include <kafka/avro_serde.hpp>
#include <kafka/fake_cluster.hpp>

#include "measure.hpp"

/// Has the two versions of a record, with the ids of data.py.
struct record_registry {
  explicit record_registry(const std::string& name) {
    cluster.register_schema(name + "-value", read_file(name + ".avsc"));
    cluster.register_schema("other", read_file(name + "-other.avsc"));
  }

  kafka::fake_cluster cluster{{.registry = true}};
  kafka::registry::client schemas{{.url = cluster.registry_url()}};
};

/// `own_schema` is empty for a type that carries it.
template <class T>
void measure_avro(const char* who, const std::string& name, const std::string& own_schema = {}) {
  record_registry with(name);
  const kafka::registry::avro_serde<T> avro(with.schemas, {.topic = name, .schema = own_schema});
  const std::string same = read_file(name + ".bin");
  const std::string other = read_file(name + "-other.bin");
  const T value = avro.deserialize(same, std::nullopt);
  require_same(name, avro.serialize(value), same);
  require_same(name, avro.serialize(avro.deserialize(other, std::nullopt)), same);
  measure(who, name, "Avro encode", same.size(), [&] { return avro.serialize(value); });
  measure(who, name, "Avro decode", same.size(), [&] { return avro.deserialize(same, std::nullopt); });
  measure(who, name, "Avro decode another version", same.size(), [&] { return avro.deserialize(other, std::nullopt); });
}

template <class Handwritten, class Generated>
void compare_structs(const std::string& name) {
  for (int turn = 0; turn < 3; ++turn) {
    measure_avro<Handwritten>("ours", name, read_file(name + ".avsc"));
    measure_avro<Generated>("generated", name);
  }
}

/// What a serde does for a new schema id, apart from asking the registry: parsing the schema, and compiling its plans.
template <class T>
void measure_plans(const std::string& name) {
  const kafka::client::serde_format format = kafka::client::described::avro_format_of<T>({});
  const auto written = std::make_shared<const kafka::registry::registered_schema>(
      kafka::registry::registered_schema{.id = 1, .schema = {.text = read_file(name + ".avsc")}});
  kafka::error failure = format.failure;
  kafka::client::throw_if_set(failure);
  const std::size_t weight = 20 * written->schema.text.size();
  measure("ours", name, "plan reading", weight, [&] { return format.make_reader(written, failure); });
  measure("ours", name, "plan writing", weight, [&] { return format.make_writer(written, failure); });
  kafka::client::throw_if_set(failure);
}
