# SPDX-License-Identifier: Apache-2.0
# What clients ask of a cluster. The figures are repeatable only in virtual time, which the test enters itself.
if(TARGET kafka_test_virtual_time AND TARGET asio_kafka_rdkafka)
  kafka_add_test(costs SOURCES costs_test.cpp socket_counts.cpp LIBS asio_kafka_rdkafka kafka_test_world)
  kafka_trust_strings(costs)
endif()
