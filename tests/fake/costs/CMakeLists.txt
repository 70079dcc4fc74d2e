# SPDX-License-Identifier: Apache-2.0
# What clients ask of a cluster. The figures are repeatable only in virtual time, which the test enters itself.
if(TARGET kafka_test_virtual_time AND TARGET asio_kafka_rdkafka)
  kafka_add_test(costs SOURCES costs_test.cpp socket_counts.cpp waits_test.cpp LIBS asio_kafka_rdkafka kafka_test_world)
  kafka_trust_strings(costs)
endif()

# A benchmark: it compares CPU times, so it is no test.
if(KAFKA_LINUX AND TARGET asio_kafka_rdkafka AND TARGET asio_kafka_fake)
  add_executable(open_calls EXCLUDE_FROM_ALL open_calls.cpp)
  target_link_libraries(open_calls PRIVATE asio_kafka_rdkafka asio_kafka_registry asio_kafka_fake asio_kafka_client)
  kafka_trust_strings(open_calls)
endif()
