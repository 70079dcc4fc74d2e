# SPDX-License-Identifier: Apache-2.0
kafka_add_test(unit_registry SOURCES lookup_test.cpp registry_properties_test.cpp schema_frame_test.cpp LIBS asio_kafka_registry)
