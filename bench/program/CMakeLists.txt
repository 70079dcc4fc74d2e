# SPDX-License-Identifier: Apache-2.0
find_package(CLI11 REQUIRED)

# Everything but main, so that the tests can link it. Sees public headers only, but for codec.cpp.
add_library(kafka_bench_parts STATIC
  single/consume.cpp
  single/growth.cpp
  single/latency.cpp
  payload.cpp
  single/produce.cpp
  single/producer_options.cpp
  single/reading_goal.cpp
  single/report.cpp
  single/steady.cpp
  single/steady_report.cpp
  single/steady_roles.cpp
  stopwatch.cpp
  single/trace.cpp)
target_include_directories(kafka_bench_parts PUBLIC "${PROJECT_SOURCE_DIR}")
target_compile_options(kafka_bench_parts PRIVATE $<TARGET_PROPERTY:asio_kafka_internal,INTERFACE_COMPILE_OPTIONS>)
target_link_libraries(kafka_bench_parts PUBLIC asio_kafka_client PRIVATE kafka_boost_json CLI11::CLI11)
if(NOT CMAKE_BUILD_TYPE STREQUAL "Debug")
  # CLI11 takes each source that includes it ten seconds. A local name may be another source's, too.
  set_target_properties(kafka_bench_parts PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0
    UNITY_BUILD_CODE_BEFORE_INCLUDE "${KAFKA_ALLOW_SHADOWING}")
endif()

add_executable(kafka-bench main.cpp)
target_compile_options(kafka-bench PRIVATE $<TARGET_PROPERTY:asio_kafka_internal,INTERFACE_COMPILE_OPTIONS>)
target_link_libraries(kafka-bench PRIVATE kafka_bench_parts)
set_target_properties(kafka_bench_parts kafka-bench PROPERTIES CXX_EXTENSIONS OFF)
include(${CMAKE_CURRENT_LIST_DIR}/single/codec.cmake)
