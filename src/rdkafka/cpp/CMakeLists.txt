# SPDX-License-Identifier: Apache-2.0
# librdkafka++.a: librdkafka's C++ API, on the functions of rdkafka.h. Its users also link the shared or the static C library.
add_library(asio_kafka_rdkafka_cpp STATIC)
kafka_sources(asio_kafka_rdkafka_cpp GROUP wrapper
  cpp_basics.cpp
  cpp_callbacks.cpp
  cpp_conf.cpp
  cpp_exceptions.cpp
  cpp_group_consumer.cpp
  cpp_handle.cpp
  cpp_headers.cpp
  cpp_message.cpp
  cpp_metadata.cpp
  cpp_partitions.cpp
  cpp_producer.cpp
  cpp_queue.cpp
  cpp_simple_consumer.cpp
  cpp_topics.cpp)
# Not a kafka_library, whose users must be C++20.
set_target_properties(asio_kafka_rdkafka_cpp PROPERTIES
  OUTPUT_NAME rdkafka++
  ARCHIVE_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/rdkafka"
  POSITION_INDEPENDENT_CODE ON
  CXX_VISIBILITY_PRESET hidden
  VISIBILITY_INLINES_HIDDEN ON
  CXX_EXTENSIONS OFF)
target_compile_features(asio_kafka_rdkafka_cpp PRIVATE cxx_std_20)
target_include_directories(asio_kafka_rdkafka_cpp SYSTEM PUBLIC "$<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/src/rdkafka>")
target_link_libraries(asio_kafka_rdkafka_cpp PRIVATE $<BUILD_INTERFACE:asio_kafka_internal>)
target_compile_options(asio_kafka_rdkafka_cpp PRIVATE ${KAFKA_SEPARATE_SECTIONS} $<${KAFKA_OPTIMIZED}:-O2>)
kafka_compile_together(asio_kafka_rdkafka_cpp)
kafka_make_names_private(asio_kafka_rdkafka_cpp $<TARGET_OBJECTS:asio_kafka_rdkafka_cpp>)
