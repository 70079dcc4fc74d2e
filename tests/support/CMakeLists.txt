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

# Virtual time for a whole process; see world.hpp.
if(KAFKA_LINUX)
  add_library(kafka_test_world OBJECT EXCLUDE_FROM_ALL
    ${PROJECT_SOURCE_DIR}/tests/random/world/waits.cpp  # it must precede all system headers
    ${PROJECT_SOURCE_DIR}/tests/random/world/process.cpp
    ${PROJECT_SOURCE_DIR}/tests/random/world/scheduler.cpp
    ${PROJECT_SOURCE_DIR}/tests/random/world/sockets.cpp
    ${PROJECT_SOURCE_DIR}/tests/random/world/stalls.cpp)
  set_target_properties(kafka_test_world PROPERTIES CXX_EXTENSIONS OFF UNITY_BUILD ON)
  target_compile_features(kafka_test_world PRIVATE cxx_std_20)
  target_compile_options(kafka_test_world PRIVATE -fno-sanitize=all)
  target_include_directories(kafka_test_world PRIVATE "${PROJECT_SOURCE_DIR}/tests")
  target_link_libraries(kafka_test_world PRIVATE asio_kafka_internal PUBLIC ${CMAKE_DL_LIBS})
endif()

# For VIRTUAL_TIME of kafka_add_test. The thread sanitizer gets real time, in which threads run in parallel.
if(KAFKA_LINUX AND NOT KAFKA_STATIC AND NOT CMAKE_CROSSCOMPILING AND NOT KAFKA_SANITIZE MATCHES "thread")
  include(CheckCXXSymbolExists)
  check_cxx_symbol_exists(__GLIBC__ cstdlib KAFKA_TEST_GLIBC)
  check_cxx_symbol_exists(__GLIBCXX__ cstdlib KAFKA_TEST_LIBSTDCXX)
  if(KAFKA_TEST_GLIBC AND KAFKA_TEST_LIBSTDCXX AND CMAKE_SIZEOF_VOID_P EQUAL 8)
    add_library(kafka_test_virtual_time OBJECT EXCLUDE_FROM_ALL virtual_time.cpp)
    set_target_properties(kafka_test_virtual_time PROPERTIES CXX_EXTENSIONS OFF)
    target_link_libraries(kafka_test_virtual_time PRIVATE kafka_test_main)
  endif()
endif()
