# SPDX-License-Identifier: Apache-2.0
kafka_sources(asio_kafka_fast GROUP bytes
  backoff.cpp
  buffer_pool.cpp
  shared_bytes.cpp)
# Alone, because the error category must exist once: with internal functions in its object, the shared library of the embedded
# cluster would link a second copy.
kafka_sources(asio_kafka_fast GROUP client_errors error.cpp)
# kafka-cli may call these for every record.
kafka_sources(asio_kafka_cold GROUP text
  syntax/name_matcher.cpp
  types.cpp)
kafka_sources(asio_kafka_small GROUP patterns syntax/pattern_program.cpp)
kafka_sources(asio_kafka_small GROUP settings
  syntax/address_map.cpp
  iso_duration.cpp
  syntax/json_object.cpp
  log.cpp
  log_to_stderr.cpp
  redact.cpp
  secret.cpp
  syntax/url.cpp)
