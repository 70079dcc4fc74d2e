# SPDX-License-Identifier: Apache-2.0
# What differs between systems. These sources form groups of their own, so that the macros of system headers stay in them.
kafka_sources(kafka_cli_parts GROUP system system/calendar.cpp system/decimal.cpp system/extended_regex.cpp)
if(WIN32)
  kafka_sources(kafka_cli_parts GROUP system
    system/child_program_windows.cpp
    system/console_windows.cpp
    system/descriptors_windows.cpp
    system/signal_listener_windows.cpp
    system/user_files_windows.cpp)
  target_link_libraries(kafka_cli_parts PRIVATE advapi32 shell32)
  if(MSVC)
    target_sources(kafka-cli PRIVATE system/kafka-cli.manifest)
  else()
    # A target of its own, because the resource compiler rejects the options of the C++ compiler.
    add_library(kafka_cli_manifest OBJECT system/kafka-cli.rc)
    set_target_properties(kafka_cli_manifest PROPERTIES COMPILE_OPTIONS "" INCLUDE_DIRECTORIES "${CMAKE_CURRENT_LIST_DIR}")
    set_source_files_properties(system/kafka-cli.rc PROPERTIES OBJECT_DEPENDS "${CMAKE_CURRENT_LIST_DIR}/kafka-cli.manifest")
    target_link_libraries(kafka-cli PRIVATE kafka_cli_manifest)
  endif()
else()
  kafka_sources(kafka_cli_parts GROUP system
    system/child_program_posix.cpp
    system/console_posix.cpp
    system/descriptors_posix.cpp
    system/signal_listener_posix.cpp
    system/user_files_posix.cpp)
endif()
# With glibc, only the tests link these.
kafka_sources(kafka_cli_parts GROUP regex system/portable_regex.cpp system/portable_regex_syntax.cpp)
