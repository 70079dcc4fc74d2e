// SPDX-License-Identifier: Apache-2.0
// Writes and reads plain structs as Avro, in the format of Confluent's serializers. Link against asio_kafka::registry.
#pragma once

#include <kafka/described.hpp>
#include <kafka/language.hpp>
#include <kafka/serde_core.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka::registry {

/// Converts between T and Avro, with the calls of basic_serde. T is a struct with BOOST_DESCRIBE_STRUCT, or any other
/// type in the table of docs/schemas.md.
///
/// It reads every schema that Avro's rules resolve to serde_config::schema, or else to the carried_schema of T, or
/// else to the schema that follows from T. A number, decimal or time is converted only if it keeps its exact value.
template <class T>
class avro_serde : public basic_serde<T> {
 public:
  /// Does not connect. `schemas` must outlive this object.
  explicit avro_serde(client& schemas KAFKA_BORROWED, const serde_config& settings = {})
      : basic_serde<T>(schemas, settings, kafka::client::described::avro_format_of<T>(settings)) {}
};

}  // namespace kafka::registry
KAFKA_END_EXPORTS
