# SPDX-License-Identifier: Apache-2.0
# Decides which programs are built beside the libraries, and says why. An AUTO becomes ON where its package is found.

set(automatic OFF)
if(PROJECT_IS_TOP_LEVEL)
  set(automatic AUTO)
endif()
set(KAFKA_BUILD_CLI ${automatic} CACHE STRING "Build kafka-cli (CLI11): ON (required), OFF, or AUTO (when found)")
set(KAFKA_BUILD_BENCH ${automatic} CACHE STRING "Build kafka-bench (CLI11): ON (required), OFF, or AUTO (when found)")
set(KAFKA_BUILD_TESTS ${automatic} CACHE STRING "Build the tests (Catch2): ON (required), OFF, or AUTO (when found)")
set_property(CACHE KAFKA_BUILD_CLI KAFKA_BUILD_BENCH KAFKA_BUILD_TESTS PROPERTY STRINGS AUTO ON OFF)

# kafka_program(CLI kafka-cli CLI11 libcli11-dev)
function(kafka_program switch what package hint)
  set(wanted "${KAFKA_BUILD_${switch}}")
  if(NOT wanted STREQUAL "AUTO" AND NOT wanted)
    message(STATUS "asio-kafka: ${what} off (KAFKA_BUILD_${switch}=${wanted})")
    return()
  endif()
  find_package(${package} QUIET)
  set(CMAKE_MODULE_PATH ${CMAKE_MODULE_PATH} PARENT_SCOPE)  # Catch2 adds its own
  if(${package}_FOUND)
    message(STATUS "asio-kafka: ${what} on (${package} ${${package}_VERSION})")
    set(KAFKA_BUILD_${switch} ON PARENT_SCOPE)
  elseif(wanted STREQUAL "AUTO")
    message(STATUS "asio-kafka: ${what} off (${package} not found: install ${hint})")
    set(KAFKA_BUILD_${switch} OFF PARENT_SCOPE)
  else()
    message(FATAL_ERROR "asio-kafka: ${what} needs ${package}, which was not found: install ${hint}, or configure with "
                        "-DKAFKA_BUILD_${switch}=OFF")
  endif()
endfunction()

kafka_program(CLI kafka-cli CLI11 libcli11-dev)
kafka_program(BENCH kafka-bench CLI11 libcli11-dev)
kafka_program(TESTS "the tests" Catch2 catch2)
