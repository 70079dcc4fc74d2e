# SPDX-License-Identifier: Apache-2.0
target_sources(asio_kafka_client PRIVATE
  buffer_pool.cpp
  compact_vector.cpp
  shared_bytes.cpp)
target_sources(asio_kafka_compact PRIVATE
  backoff.cpp
  base64.cpp
  error.cpp
  iso_duration.cpp
  json_object.cpp
  log.cpp
  log_to_stderr.cpp
  name_matcher.cpp
  process.cpp
  redact.cpp
  secret.cpp
  types.cpp
  url.cpp)
