# SPDX-License-Identifier: Apache-2.0
# What differs between systems. These sources form groups of their own, so that the macros of system headers stay in them.
set(here "${CMAKE_CURRENT_LIST_DIR}")
set(system_sources calendar.cpp)
if(WIN32)
  list(APPEND system_sources
    child_program_windows.cpp
    console_windows.cpp
    descriptors_windows.cpp
    signal_listener_windows.cpp
    user_files_windows.cpp)
  target_link_libraries(kafka_tool_parts PRIVATE advapi32 shell32)
  if(NOT MSVC)
    # A target of its own, because the resource compiler rejects the options of the C++ compiler.
    add_library(kafka_cli_manifest OBJECT "${here}/kafka-cli.rc")
    set_target_properties(kafka_cli_manifest PROPERTIES COMPILE_OPTIONS "" INCLUDE_DIRECTORIES "${here}")
    set_source_files_properties("${here}/kafka-cli.rc" PROPERTIES OBJECT_DEPENDS "${here}/kafka-cli.manifest")
  endif()
else()
  list(APPEND system_sources
    child_program_posix.cpp
    console_posix.cpp
    descriptors_posix.cpp
    signal_listener_posix.cpp
    user_files_posix.cpp)
endif()
list(TRANSFORM system_sources PREPEND "${here}/")
kafka_sources(kafka_tool_parts GROUP system ${system_sources})
if(BUILD_SHARED_LIBS)  # which do not export it
  kafka_sources(kafka_tool_parts GROUP random "${PROJECT_SOURCE_DIR}/src/system/random.cpp")
endif()
kafka_sources(kafka_tool_parts GROUP regex "${here}/extended_regex.cpp" "${here}/regex_search.cpp" "${here}/regex_syntax.cpp")
