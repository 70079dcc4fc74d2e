// SPDX-License-Identifier: Apache-2.0
// Writes and reads plain structs as JSON with a JSON Schema, in the format of Confluent's serializers. Link against
// asio_kafka::registry.
#pragma once

#include <kafka/described.hpp>
#include <kafka/language.hpp>
#include <kafka/serde_core.hpp>

KAFKA_BEGIN_EXPORTS
namespace kafka::registry {

/// Converts between T and JSON, with the calls of basic_serde. T is a struct with BOOST_DESCRIBE_STRUCT, or any other
/// type in the table of docs/schemas.md.
///
/// It skips members that T lacks. A member of T may be missing only if it is optional, or has a default in
/// serde_config::schema. Values are checked against their schemas only with serde_config::validate.
template <class T>
class json_serde : public basic_serde<T> {
 public:
  /// Does not connect. `schemas` must outlive this object.
  explicit json_serde(client& schemas KAFKA_BORROWED, const serde_config& settings = {})
      : basic_serde<T>(schemas, settings, kafka::client::json_format(kafka::client::described::describe<T>, settings)) {
  }
};

}  // namespace kafka::registry
KAFKA_END_EXPORTS
