# SPDX-License-Identifier: Apache-2.0
# The guarantees of docs/guarantees.md, on every way to send and consume; tests/README.md describes the suite.
set(frame cell.cpp combinations.cpp main.cpp consuming/journal.cpp consuming/journal_failures.cpp
  consuming/member.cpp consuming/stage.cpp)
set(events
  consuming/failing_events.cpp
  consuming/misleading_events.cpp
  consuming/moving_events.cpp
  consuming/periodic_jobs.cpp
  consuming/reading_events.cpp
  consuming/scenarios.cpp
  consuming/stalling_events.cpp
  consuming/starting_events.cpp
  consuming/steering_events.cpp
  sending/ledger.cpp
  sending/scenario.cpp)
set(blocking consuming/blocking_ways.cpp sending/blocking_forms.cpp)
set(async consuming/async_ways.cpp sending/async_forms.cpp)
if(TARGET asio_kafka_rdkafka)
  list(APPEND blocking consuming/rdkafka_ways.cpp sending/rdkafka_forms.cpp)
endif()

add_executable(guarantees ${frame} ${events} ${blocking} ${async})
set_target_properties(guarantees PROPERTIES CXX_EXTENSIONS OFF UNITY_BUILD ON UNITY_BUILD_MODE GROUP
  UNITY_BUILD_CODE_BEFORE_INCLUDE "${KAFKA_ALLOW_SHADOWING}")
foreach(group IN ITEMS frame events blocking async)
  set_source_files_properties(${${group}} PROPERTIES UNITY_GROUP ${group})
endforeach()
target_compile_options(guarantees PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
target_include_directories(guarantees PRIVATE "${PROJECT_SOURCE_DIR}/tests")
target_link_libraries(guarantees PRIVATE asio_kafka_fake asio_kafka_client asio_kafka_internal kafka_test_world)
if(TARGET asio_kafka_rdkafka)
  target_link_libraries(guarantees PRIVATE asio_kafka_rdkafka)
  target_compile_definitions(guarantees PRIVATE KAFKA_TEST_RDKAFKA)
endif()
target_link_options(guarantees PRIVATE ${kafka_fast_linker})
kafka_trust_strings(guarantees)

set(parts 4)
foreach(part RANGE 1 ${parts})
  set(name guarantees/hold_on_every_way_in_one_mode_part_${part})
  add_test(NAME ${name} COMMAND guarantees --part ${part} ${parts} kip848,two_threads,periodic)
  set_tests_properties(${name} PROPERTIES LABELS guarantees PROCESSORS 2 TIMEOUT 900)
  if(NOT KAFKA_SANITIZE)  # sanitizers take many times as long
    set(name guarantees/hold_on_every_way_part_${part})
    add_test(NAME ${name} COMMAND guarantees --part ${part} ${parts})
    set_tests_properties(${name} PROPERTIES LABELS "guarantees;slow" PROCESSORS 2 TIMEOUT 900)
    set(name guarantees/hold_with_default_settings_part_${part})
    add_test(NAME ${name} COMMAND guarantees --part ${part} ${parts} classic reading,steering,moving,stalling,misleading
      defaults aborted)
    set_tests_properties(${name} PROPERTIES LABELS "guarantees;slow" PROCESSORS 2 TIMEOUT 900)
  endif()
endforeach()

add_test(NAME guarantees/hold_for_producers_with_default_settings COMMAND guarantees sending defaults)
set_tests_properties(guarantees/hold_for_producers_with_default_settings
  PROPERTIES LABELS "guarantees;slow" PROCESSORS 2 TIMEOUT 900)

find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME guarantees/page_and_suite_name_the_same_guarantees_and_exceptions
  COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/page_test.py")
set_tests_properties(guarantees/page_and_suite_name_the_same_guarantees_and_exceptions PROPERTIES LABELS guarantees)
