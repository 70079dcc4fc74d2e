# SPDX-License-Identifier: Apache-2.0
kafka_sources(asio_kafka_registry_schemas_cold GROUP json json_scalars.cpp)
