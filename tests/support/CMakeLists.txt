# SPDX-License-Identifier: Apache-2.0
target_sources(kafka_test_main PRIVATE system.cpp)

# Clients and members of groups in virtual time, compiled once for all programs that simulate them.
add_library(kafka_test_simulation OBJECT silence_watch.cpp simulated_client.cpp simulated_member.cpp storm_watch.cpp
  wire_trace.cpp)
target_link_libraries(kafka_test_simulation PRIVATE asio_kafka_client asio_kafka_fake Catch2::Catch2 asio_kafka_internal)
target_include_directories(kafka_test_simulation PRIVATE "${PROJECT_SOURCE_DIR}/tests")
target_compile_definitions(kafka_test_simulation PRIVATE $<TARGET_PROPERTY:kafka_test_main,INTERFACE_COMPILE_DEFINITIONS>)
set_target_properties(kafka_test_simulation PROPERTIES CXX_EXTENSIONS OFF UNITY_BUILD ON)
if(KAFKA_PCH)
  target_precompile_headers(kafka_test_simulation REUSE_FROM kafka_test_pch)
endif()
