# SPDX-License-Identifier: Apache-2.0
# What kafka-cli shares with kafka-bench. Each includes this file, because either can be built alone.
find_package(CLI11 REQUIRED)
# What kafka-bench needs to read text files and exported records. Each program compiles these with its own sources.
set(KAFKA_INPUT_SOURCES commands/schemas/original_bytes.cpp text/json_text.cpp text/files/utf8_source.cpp)
list(TRANSFORM KAFKA_INPUT_SOURCES PREPEND "${CMAKE_CURRENT_LIST_DIR}/")
include_guard(GLOBAL)

add_library(kafka_tool_parts STATIC)
set(shared_sources
  cluster_flags.cpp
  help_format.cpp
  session/cluster_options.cpp
  session/plaintext.cpp
  session/profiles.cpp
  text/escapes.cpp
  text/help_text.cpp
  text/moment.cpp
  text/notice.cpp)
list(TRANSFORM shared_sources PREPEND "${CMAKE_CURRENT_LIST_DIR}/")
kafka_sources(kafka_tool_parts GROUP options ${shared_sources})
include(${CMAKE_CURRENT_LIST_DIR}/system/system.cmake)
kafka_compile_together(kafka_tool_parts)
target_include_directories(kafka_tool_parts PUBLIC "${PROJECT_SOURCE_DIR}" "${PROJECT_SOURCE_DIR}/src")
target_compile_options(kafka_tool_parts PRIVATE
  $<$<CONFIG:Release>:${KAFKA_COLD_LEVEL}> $<TARGET_PROPERTY:asio_kafka_internal,INTERFACE_COMPILE_OPTIONS>)
target_compile_definitions(kafka_tool_parts PUBLIC KAFKA_CLI_VERSION="${PROJECT_VERSION}")
target_link_libraries(kafka_tool_parts PUBLIC kafka_blocking PRIVATE CLI11::CLI11)
set_target_properties(kafka_tool_parts PROPERTIES CXX_EXTENSIONS OFF)

# kafka_add_tool(kafka-cli kafka_cli_parts main.cpp): a program of that source and that library.
function(kafka_add_tool name parts source)
  add_executable(${name} ${source})
  target_compile_options(${name} PRIVATE $<TARGET_PROPERTY:asio_kafka_internal,INTERFACE_COMPILE_OPTIONS>)
  target_link_libraries(${name} PRIVATE ${parts})
  kafka_link_statically(${name})
  set_target_properties(${name} PROPERTIES CXX_EXTENSIONS OFF)
  if(MSVC)
    target_sources(${name} PRIVATE "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/system/kafka-cli.manifest")
  elseif(WIN32)
    target_link_libraries(${name} PRIVATE kafka_cli_manifest)
  endif()
endfunction()
