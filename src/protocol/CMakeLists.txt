# SPDX-License-Identifier: Apache-2.0
kafka_sources(asio_kafka_fast GROUP bytes
  api.cpp
  codec.cpp
  compression/compression.cpp
  compression/compression_gzip.cpp
  compression/compression_libdeflate.cpp
  compression/compression_lz4.cpp
  compression/compression_snappy.cpp
  compression/compression_zstd.cpp
  crc32c.cpp
  frame.cpp
  messages/instantiate_busy.cpp
  murmur2.cpp
  records/legacy_message.cpp
  records/record_batch_format.cpp
  records/record_batch_reader.cpp
  records/record_batch_writer.cpp
  records/record_copy.cpp
  records/record_cursor.cpp
  records/records.cpp
  varint.cpp)
# Sources that include codec_definitions.hpp are not grouped with those that call codecs, which would compile them again.
kafka_sources(asio_kafka_cold GROUP messages
  messages/instantiate_common.cpp
  printer.cpp)
kafka_sources(asio_kafka_more_cold GROUP admin_messages messages/instantiate_admin.cpp)
kafka_sources(asio_kafka_more_cold GROUP share_messages messages/instantiate_share.cpp)
kafka_sources(asio_kafka_cold GROUP otlp otlp.cpp)
kafka_sources(asio_kafka_cold GROUP kafka_releases kafka_releases.cpp)
kafka_sources(asio_kafka_cold GROUP version_limits version_limits.cpp)
# Alone, like base/error.cpp: it has an error category.
kafka_sources(asio_kafka_cold GROUP broker_errors broker_errors.cpp)

# Only a broker, and code that handles any message, needs these.
kafka_sources(asio_kafka_fake_cold GROUP broker_messages messages/instantiate_broker.cpp)
kafka_sources(asio_kafka_fake_cold GROUP registry
  registry.cpp
  registry_json.cpp)
