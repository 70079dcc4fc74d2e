# SPDX-License-Identifier: Apache-2.0
# Alone, so that a program that only reads frames links no network code.
kafka_sources(asio_kafka_registry GROUP frame schema_frame.cpp)
kafka_sources(asio_kafka_registry GROUP registry
  async_client.cpp
  client.cpp
  endpoints.cpp
  engine.cpp
  lookup.cpp
  registry_properties.cpp
  rest.cpp
  transport.cpp)
