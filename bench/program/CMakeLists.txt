# SPDX-License-Identifier: Apache-2.0
include("${PROJECT_SOURCE_DIR}/cli/shared.cmake")

# Everything but main, so that the tests can link it. Sees public headers only, except for codec.cpp and cores.cpp.
add_library(kafka_bench_parts STATIC)
kafka_sources(kafka_bench_parts GROUP common
  files.cpp
  payload.cpp
  stop_signals.cpp
  stopwatch.cpp
  system/cores.cpp
  units.cpp)
kafka_sources(kafka_bench_parts GROUP load_test LEVEL COLD ${KAFKA_INPUT_SOURCES})
# CLI11 takes each unit that includes it ten seconds.
kafka_sources(kafka_bench_parts GROUP commands
  clean_command.cpp
  report_command.cpp
  result_outputs.cpp
  run_command.cpp
  workload_options.cpp
  single/awaited_sends.cpp
  single/cluster_choice.cpp
  single/consume.cpp
  single/growth.cpp
  single/latency.cpp
  single/produce.cpp
  single/producer_options.cpp
  single/quantities.cpp
  single/reading_goal.cpp
  single/report.cpp
  single/steady.cpp
  single/steady_consumer.cpp
  single/steady_link.cpp
  single/steady_producer.cpp
  single/steady_report.cpp
  single/trace.cpp)
if(WIN32)
  kafka_sources(kafka_bench_parts GROUP system system/process_windows.cpp system/resources_windows.cpp)
  target_link_libraries(kafka_bench_parts PRIVATE psapi winmm)
else()
  kafka_sources(kafka_bench_parts GROUP system system/process_posix.cpp system/resources_posix.cpp)
endif()
include(page/page.cmake)
include(load/load.cmake)
include(result/result.cmake)
include(single/codec.cmake)
kafka_compile_together(kafka_bench_parts)
target_compile_options(kafka_bench_parts PRIVATE $<TARGET_PROPERTY:asio_kafka_internal,INTERFACE_COMPILE_OPTIONS>)
target_link_libraries(kafka_bench_parts PUBLIC kafka_tool_parts PRIVATE asio_kafka_fake kafka_boost_json CLI11::CLI11)
set_target_properties(kafka_bench_parts PROPERTIES CXX_EXTENSIONS OFF)

kafka_add_tool(kafka-bench kafka_bench_parts main.cpp)
