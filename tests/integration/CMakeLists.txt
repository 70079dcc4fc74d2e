# SPDX-License-Identifier: Apache-2.0
# Tests on real brokers. Which versions is asked when the tests run: see versions.cmake, which ctest reads.
if(NOT TARGET kafka-cli)
  return()
endif()
find_package(Python3 REQUIRED COMPONENTS Interpreter)
find_program(KAFKA_KCAT kcat)
if(NOT KAFKA_KCAT)
  message(WARNING "asio-kafka: no kcat, the tests on real brokers will fail: run scripts/setup --for test")
endif()

add_executable(scripted_producers scripted_producers.cpp)
target_compile_options(scripted_producers PRIVATE $<TARGET_PROPERTY:asio_kafka_internal,INTERFACE_COMPILE_OPTIONS>)
target_link_libraries(scripted_producers PRIVATE asio_kafka::client)
set_target_properties(scripted_producers PROPERTIES CXX_EXTENSIONS OFF)
set(launcher "")
if(TARGET asio_kafka_rdkafka AND NOT KAFKA_SANITIZE)  # kcat cannot load a library with a sanitizer
  set(launcher "${CMAKE_BINARY_DIR}/bin/asio-kafka-run")
endif()

file(GENERATE OUTPUT "${CMAKE_CURRENT_BINARY_DIR}/programs.cmake" CONTENT
"set(integration_python [[${Python3_EXECUTABLE}]])
set(integration_cli [[$<TARGET_FILE:kafka-cli>]])
set(integration_has_bench $<TARGET_EXISTS:kafka-bench>)
set(integration_broker [[${PROJECT_SOURCE_DIR}/scripts/broker]])
set(integration_tests [[${CMAKE_CURRENT_SOURCE_DIR}]])
set(integration_folder [[${CMAKE_CURRENT_BINARY_DIR}]])
set(integration_chaos_programs [[$<TARGET_FILE_DIR:chaos_load>]])
set(integration_kerberos_programs [[KAFKA_PRODUCERS=$<TARGET_FILE:scripted_producers>]] [[KAFKA_LAUNCHER=${launcher}]])
include([[${CMAKE_CURRENT_SOURCE_DIR}/versions.cmake]])
include([[${CMAKE_CURRENT_SOURCE_DIR}/chaos.cmake]])
")
set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES "${CMAKE_CURRENT_BINARY_DIR}/programs.cmake")
