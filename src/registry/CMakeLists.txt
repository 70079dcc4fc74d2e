# SPDX-License-Identifier: Apache-2.0
# Alone, so that a program that only reads frames links no network code.
kafka_sources(asio_kafka_registry_fast GROUP frame schema_frame.cpp)
# Alone, so that other programs link nothing that uses the application's Asio.
kafka_sources(asio_kafka_registry_async_cold GROUP async async_client.cpp)
# Alone, so that only a program with a serde links it.
kafka_sources(asio_kafka_registry_fast GROUP serde serde_core.cpp serde_state.cpp)
# Alone, so that only a program that calls to_json links the codecs.
kafka_sources(asio_kafka_registry_typed_fast GROUP client_json client_json.cpp)
kafka_sources(asio_kafka_registry_async_cold GROUP async_serde async_serde.cpp)
kafka_sources(asio_kafka_registry_cold GROUP registry
  client.cpp
  endpoints.cpp
  engine.cpp
  lookup.cpp
  registry_properties.cpp
  rest.cpp
  transport.cpp)
