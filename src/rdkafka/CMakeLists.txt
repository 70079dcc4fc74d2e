# SPDX-License-Identifier: Apache-2.0
# librdkafka.so.1: the interface of librdkafka on this library. Nothing below knows of it.
add_library(asio_kafka_rdkafka SHARED)
kafka_sources(asio_kafka_rdkafka GROUP messages
  base/errors.cpp
  base/partitions.cpp
  base/queue.cpp
  consume/assignment.cpp
  consume/committer.cpp
  consume/consumer_context.cpp
  consume/consumer_functions.cpp
  consume/consumer_monitor.cpp
  consume/consumer_role.cpp
  consume/feeder.cpp
  consume/group_metadata.cpp
  consume/offset_file.cpp
  consume/partition_buffer.cpp
  consume/poll_watch.cpp
  consume/rebalancer.cpp
  consume/subscription.cpp
  handle/handle.cpp
  handle/interceptor_functions.cpp
  handle/logging.cpp
  handle/messages.cpp
  handle/topics.cpp
  produce/partitioners.cpp
  produce/producer.cpp
  produce/producer_functions.cpp
  produce/producer_statistics.cpp
  produce/sent_messages.cpp
  produce/transactions.cpp)
kafka_sources(asio_kafka_rdkafka GROUP client
  client.cpp
  client_functions.cpp
  cluster/brokers.cpp
  cluster/cluster_client.cpp
  cluster/connecting.cpp
  events.cpp
  share/share_consumer.cpp
  share/share_functions.cpp
  statistics.cpp
  topic_functions.cpp)
kafka_sources(asio_kafka_rdkafka GROUP system
  system/addresses.cpp
  system/cancellation.cpp
  system/descriptors.cpp
  system/plugin.cpp
  system/system_log.cpp)
kafka_sources(asio_kafka_rdkafka GROUP rare LEVEL COLD
  absent.cpp
  admin/access.cpp
  admin/cluster.cpp
  admin/configs.cpp
  admin/groups.cpp
  admin/leaders.cpp
  admin/metadata.cpp
  admin/offset_queries.cpp
  admin/options.cpp
  admin/topics.cpp
  cluster/logins.cpp
  cluster/settings.cpp
  config/certificates.cpp
  config/conf.cpp
  config/property_rows.cpp
  dump.cpp
  mock/mock.cpp
  mock/mock_functions.cpp)
kafka_library(asio_kafka_rdkafka rdkafka)
set_target_properties(asio_kafka_rdkafka PROPERTIES
  VERSION 1
  SOVERSION 1  # of librdkafka, since its first version
  LIBRARY_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/rdkafka")
target_include_directories(asio_kafka_rdkafka SYSTEM PUBLIC "$<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}>")
if(APPLE)
  # A dylib binds its own symbols to itself without being asked.
  target_link_options(asio_kafka_rdkafka PRIVATE "LINKER:-exported_symbols_list,${CMAKE_CURRENT_SOURCE_DIR}/exports.list")
  set_target_properties(asio_kafka_rdkafka PROPERTIES LINK_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/exports.list")
else()
  target_link_options(asio_kafka_rdkafka PRIVATE "LINKER:--version-script=${CMAKE_CURRENT_SOURCE_DIR}/exports.map" LINKER:-Bsymbolic LINKER:-z,nodelete)
  set_target_properties(asio_kafka_rdkafka PROPERTIES LINK_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/exports.map")
endif()
kafka_link_inside(asio_kafka_rdkafka)
kafka_link_statically(asio_kafka_rdkafka)
target_link_libraries(asio_kafka_rdkafka PRIVATE asio_kafka_fake ${KAFKA_LINK_TARGETS} ${CMAKE_DL_LIBS})
target_compile_options(asio_kafka_rdkafka PRIVATE $<${KAFKA_OPTIMIZED}:-O2>)
kafka_compile_together(asio_kafka_rdkafka)

if(BUILD_SHARED_LIBS)
  set_target_properties(asio_kafka_rdkafka PROPERTIES INSTALL_RPATH "${KAFKA_ORIGIN}/..")
  kafka_link_shared_libraries_into("${CMAKE_BINARY_DIR}")
else()
  set_target_properties(asio_kafka_rdkafka PROPERTIES INSTALL_RPATH "")
endif()

add_subdirectory(launcher)
add_subdirectory(cpp)
