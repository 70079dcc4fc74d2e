// SPDX-License-Identifier: Apache-2.0
// clang-format off
// Generated from an Avro schema by `kafka-cli schemas show --cpp`. Each type has a guard of its own, so that other
// generated headers can share it.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <type_traits>

#include <kafka/avro_serde.hpp>

#ifndef KAFKA_AVRO_VALUE_36162A2F4DD35630
#define KAFKA_AVRO_VALUE_36162A2F4DD35630
namespace shop::customers {

struct Value {
  std::int32_t id = {};
  std::string name = {};
  /// Such as gold.
  std::optional<std::string> class_ = {};
  ::kafka::decimal credit = {};
  std::chrono::sys_time<std::chrono::microseconds> joined = {};

  friend bool operator==(const Value&, const Value&) = default;
};
BOOST_DESCRIBE_STRUCT(Value, (), (id, name, class_, credit, joined))

}  // namespace shop::customers
#endif

#ifndef KAFKA_AVRO_ENVELOPE_9DC7FA89F661CC60
#define KAFKA_AVRO_ENVELOPE_9DC7FA89F661CC60
namespace shop::customers {

struct Envelope {
  std::optional<Value> before = {};
  std::optional<Value> after = {};
  /// c: create, r: read by a snapshot, u: update, d: delete, t: truncate
  std::string op = {};

  friend bool operator==(const Envelope&, const Envelope&) = default;
};
BOOST_DESCRIBE_STRUCT(Envelope, (), (before, after, op))

}  // namespace shop::customers
#endif

#ifndef KAFKA_AVRO_SCHEMA_ENVELOPE_E6AEA113C1EE5466
#define KAFKA_AVRO_SCHEMA_ENVELOPE_E6AEA113C1EE5466
namespace shop::customers {

/// The schema that kafka::registry::avro_serde<Envelope> uses.
inline ::kafka::registry::carried_schema avro_schema_of(std::type_identity<Envelope>) {
  ::kafka::registry::carried_schema out;
  out.schema.text = R"({"type": "record", "name": "Envelope", "namespace": "shop.customers", "fields": [
  {"name": "before", "default": null, "type": ["null", {"type": "record", "name": "Value", "fields": [
    {"name": "id", "type": "int"},
    {"name": "name", "type": "string"},
    {"name": "class", "type": ["null", "string"], "default": null, "doc": "Such as gold."},
    {"name": "credit", "type": {"type": "bytes", "logicalType": "decimal", "precision": 65, "scale": 30}},
    {"name": "joined", "type": {"type": "long", "connect.name": "io.debezium.time.MicroTimestamp"}}]}]},
  {"name": "after", "type": ["null", "Value"], "default": null},
  {"name": "op", "type": "string", "doc": "c: create, r: read by a snapshot, u: update, d: delete, t: truncate"}]}
)";
  return out;
}

}  // namespace shop::customers
#endif
