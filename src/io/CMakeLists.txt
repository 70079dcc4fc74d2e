# SPDX-License-Identifier: Apache-2.0
# Alone, because it renames Boost's namespace.
kafka_sources(asio_kafka_fast GROUP private_asio loop.cpp)
kafka_sources(asio_kafka_more_async_fast GROUP async application_strand.cpp)
