# SPDX-License-Identifier: Apache-2.0
kafka_add_test(unit_schemas SOURCES avro_binary_test.cpp avro_test.cpp json_validator_test.cpp LIBS asio_kafka_registry)
kafka_trust_strings(unit_schemas)

kafka_add_test(unit_typed SOURCES avro_evolution_test.cpp typed_test.cpp LIBS asio_kafka_registry)
kafka_trust_strings(unit_typed)
