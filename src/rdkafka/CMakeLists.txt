# SPDX-License-Identifier: Apache-2.0
# librdkafka.so.1 and librdkafka.a: the interface of librdkafka on this library. Nothing below knows of it.
set(rdkafka_version 2.17.0)
add_library(asio_kafka_rdkafka_objects OBJECT EXCLUDE_FROM_ALL)
kafka_sources(asio_kafka_rdkafka_objects GROUP messages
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
kafka_sources(asio_kafka_rdkafka_objects GROUP client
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
kafka_sources(asio_kafka_rdkafka_objects GROUP system
  system/addresses.cpp
  system/cancellation.cpp
  system/descriptors.cpp
  system/plugin.cpp
  system/scheduling.cpp
  system/system_log.cpp)
kafka_sources(asio_kafka_rdkafka_objects GROUP rare LEVEL COLD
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
  base/version.cpp
  cluster/logins.cpp
  cluster/settings.cpp
  config/certificates.cpp
  config/conf.cpp
  config/property_rows.cpp
  dump.cpp)
# The mock cluster has its own object, so that other programs do not link it (start_mock_cluster).
kafka_sources(asio_kafka_rdkafka_objects GROUP mock LEVEL COLD
  mock/mock.cpp
  mock/mock_functions.cpp)
kafka_library(asio_kafka_rdkafka_objects asio_kafka_rdkafka_objects)
target_include_directories(asio_kafka_rdkafka_objects SYSTEM PRIVATE "${CMAKE_CURRENT_SOURCE_DIR}")
target_link_libraries(asio_kafka_rdkafka_objects PRIVATE ${KAFKA_LINK_TARGETS})
target_compile_options(asio_kafka_rdkafka_objects PRIVATE $<${KAFKA_OPTIMIZED}:-O2>)
kafka_compile_together(asio_kafka_rdkafka_objects)

add_library(asio_kafka_rdkafka SHARED $<TARGET_OBJECTS:asio_kafka_rdkafka_objects>)
kafka_ensure_source(asio_kafka_rdkafka)
kafka_library(asio_kafka_rdkafka rdkafka)
set_target_properties(asio_kafka_rdkafka PROPERTIES
  VERSION 1
  SOVERSION 1  # of librdkafka, since its first version
  INSTALL_RPATH ""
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
# It always contains the client and the embedded cluster, because their shared libraries export too little.
set(objects ${kafka_client_objects} ${kafka_mock_objects})
list(FILTER objects EXCLUDE REGEX "_async_")
if(BUILD_SHARED_LIBS)
  target_sources(asio_kafka_rdkafka PRIVATE ${objects})
else()
  target_link_libraries(asio_kafka_rdkafka PRIVATE asio_kafka_client asio_kafka_fake)
endif()
kafka_link_statically(asio_kafka_rdkafka)
target_link_libraries(asio_kafka_rdkafka PRIVATE ${KAFKA_LINK_TARGETS} ${CMAKE_DL_LIBS})

# The archive contains the client, because builds name only this file.
list(PREPEND objects $<TARGET_OBJECTS:asio_kafka_rdkafka_objects>)
add_library(asio_kafka_rdkafka_static STATIC ${objects})
kafka_ensure_source(asio_kafka_rdkafka_static)
kafka_library(asio_kafka_rdkafka_static rdkafka)
include(package/private_names.cmake)
kafka_make_names_private(asio_kafka_rdkafka_static ${objects})
set_target_properties(asio_kafka_rdkafka_static PROPERTIES ARCHIVE_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/rdkafka")
target_include_directories(asio_kafka_rdkafka_static SYSTEM PUBLIC "$<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}>")
target_link_libraries(asio_kafka_rdkafka_static PRIVATE ${KAFKA_LINK_TARGETS})

# kafka_write_wrapper_script(FOLDER): many builds name -lrdkafka++ alone or last, because librdkafka's shared wrapper brings the
# C library. This linker script does the same.
function(kafka_write_wrapper_script folder)
  if(NOT APPLE)
    file(CONFIGURE OUTPUT "${folder}/librdkafka++.so" CONTENT "INPUT(librdkafka++.a librdkafka.so)\n")
  endif()
endfunction()

if(KAFKA_BUILD_RDKAFKA)
  add_subdirectory(launcher)
endif()
add_subdirectory(cpp)
if(NOT PROJECT_IS_TOP_LEVEL AND NOT KAFKA_INSTALL)
  set_target_properties(asio_kafka_rdkafka_static asio_kafka_rdkafka_cpp PROPERTIES EXCLUDE_FROM_ALL ON)  # built where something links them
endif()

# What a link by the C compiler lacks.
set(cxx_runtime ${CMAKE_CXX_IMPLICIT_LINK_LIBRARIES})
list(FILTER cxx_runtime INCLUDE REGEX "c[+][+]|^m$")
list(REMOVE_DUPLICATES cxx_runtime)
if(KAFKA_PROVIDE_RDKAFKA)
  include(package/subproject.cmake)
endif()
if(KAFKA_INSTALL AND KAFKA_BUILD_RDKAFKA)
  add_subdirectory(package)
endif()
