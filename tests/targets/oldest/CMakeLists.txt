# SPDX-License-Identifier: Apache-2.0
# A user's project, for `scripts/test --on oldest`.
cmake_minimum_required(VERSION 3.22)
project(application C CXX)
get_filename_component(root ../../.. ABSOLUTE)

include(FetchContent)
set(KAFKA_PROVIDE_RDKAFKA ON)
set(KAFKA_BUILD_RDKAFKA ON)
FetchContent_Declare(asio_kafka SOURCE_DIR "${root}")
FetchContent_MakeAvailable(asio_kafka)

# The test would prove nothing if CMake had found the system's newer versions.
find_package(Boost 1.74 EXACT REQUIRED)
find_package(OpenSSL 1.1.1...<3 REQUIRED)
find_package(Python3 REQUIRED COMPONENTS Interpreter)

add_custom_command(OUTPUT readme.cpp readme_tls.cpp
  COMMAND Python3::Interpreter -B "${root}/tests/readme/readme.py" snippet readme.cpp
  COMMAND sed -E -f "${PROJECT_SOURCE_DIR}/with_tls.sed" readme.cpp > readme_tls.cpp
  DEPENDS "${root}/README.md" with_tls.sed VERBATIM)
foreach(program IN ITEMS readme readme_tls)
  add_executable(${program} "${PROJECT_BINARY_DIR}/${program}.cpp")
  target_link_libraries(${program} PRIVATE asio_kafka::minimal)
endforeach()

add_library(plugin MODULE "${root}/tests/guest/hidden_plugin.cpp")
set_target_properties(plugin PROPERTIES CXX_VISIBILITY_PRESET hidden VISIBILITY_INLINES_HIDDEN ON)
target_link_libraries(plugin PRIVATE asio_kafka::producer)
target_link_options(plugin PRIVATE LINKER:--no-undefined)

add_executable(all_clients "${root}/tests/package/program/program.cpp")
target_link_libraries(all_clients PRIVATE asio_kafka::client asio_kafka::fake asio_kafka::registry)

find_package(RdKafka 2.16 CONFIG REQUIRED)  # as another dependency of the project would
add_executable(rdkafka_c "${root}/tests/package/rdkafka_program/program.c")
target_link_libraries(rdkafka_c PRIVATE RdKafka::rdkafka)
add_executable(rdkafka_cpp "${root}/tests/package/rdkafka_program/program.cpp")
target_link_libraries(rdkafka_cpp PRIVATE RdKafka::rdkafka++)
add_executable(rdkafka_static "${root}/tests/guest/own_namespace.cpp")
target_link_libraries(rdkafka_static PRIVATE asio_kafka_rdkafka_static)

enable_testing()
add_test(NAME a_c_program_for_librdkafka_runs_under_the_launcher
  COMMAND "${PROJECT_BINARY_DIR}/bin/asio-kafka-run" --check $<TARGET_FILE:rdkafka_c>)
add_test(NAME a_cxx17_program_for_librdkafka_runs COMMAND rdkafka_cpp)
add_test(NAME a_program_with_its_own_namespace_kafka_runs_on_the_librdkafka_archive COMMAND rdkafka_static)
add_test(NAME the_other_libraries_work COMMAND all_clients)
add_test(NAME a_plugin_exports_only_its_own_function
  COMMAND Python3::Interpreter -B "${root}/tests/guest/hidden_plugin.py" $<TARGET_FILE:plugin>)
add_test(NAME the_program_of_the_readme_runs_over_tls COMMAND "${PROJECT_SOURCE_DIR}/over_tls" $<TARGET_FILE:readme_tls>)
add_test(NAME meson_builds_a_producer COMMAND "${PROJECT_SOURCE_DIR}/with_meson" "${PROJECT_BINARY_DIR}/meson")
