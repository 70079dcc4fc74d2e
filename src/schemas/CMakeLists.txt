# SPDX-License-Identifier: Apache-2.0
# A group for each format, so that a program links only the one that it uses.
kafka_sources(asio_kafka_registry_schemas_fast GROUP json
  exact_number.cpp
  json_scalars.cpp
  json_value.cpp)
kafka_sources(asio_kafka_registry_schemas_fast GROUP avro
  avro_logical.cpp
  avro_reader.cpp
  avro_scalars.cpp
  avro_schema.cpp
  avro_unions.cpp
  avro_writer.cpp)
kafka_sources(asio_kafka_registry_schemas_fast GROUP json_schema
  json_pattern.cpp
  json_schema_set.cpp
  json_validator.cpp)

kafka_sources(asio_kafka_registry_typed_fast GROUP typed
  typed/decimal.cpp
  typed/shapes.cpp
  typed/typed_format.cpp
  typed/value_error.cpp)
kafka_sources(asio_kafka_registry_typed_fast GROUP json_text typed/json_text_format.cpp)
kafka_sources(asio_kafka_registry_typed_fast GROUP typed_avro
  typed/avro_decoder.cpp
  typed/avro_encoder.cpp
  typed/avro_format.cpp
  typed/avro_rules.cpp)
kafka_sources(asio_kafka_registry_typed_fast GROUP typed_json
  typed/json_decoder.cpp
  typed/json_encoder.cpp
  typed/json_format.cpp
  typed/json_plan.cpp)
