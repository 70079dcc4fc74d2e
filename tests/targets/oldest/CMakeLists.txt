# SPDX-License-Identifier: Apache-2.0
# A user's project, for `scripts/test --on oldest`.
cmake_minimum_required(VERSION 3.22)
project(application CXX)
get_filename_component(root ../../.. ABSOLUTE)

include(FetchContent)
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

enable_testing()
add_test(NAME the_other_libraries_work COMMAND all_clients)
add_test(NAME a_plugin_exports_only_its_own_function
  COMMAND Python3::Interpreter -B "${root}/tests/guest/hidden_plugin.py" $<TARGET_FILE:plugin>)
add_test(NAME the_program_of_the_readme_runs_over_tls COMMAND "${PROJECT_SOURCE_DIR}/over_tls" $<TARGET_FILE:readme_tls>)
add_test(NAME meson_builds_a_producer COMMAND "${PROJECT_SOURCE_DIR}/with_meson" "${PROJECT_BINARY_DIR}/meson")
