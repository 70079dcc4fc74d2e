# SPDX-License-Identifier: Apache-2.0
if(NOT TARGET kafka-bench)
  return()
endif()
kafka_add_test(bench_parts
  SOURCES
    arrivals_test.cpp
    disk_budget_test.cpp
    distribution_test.cpp
    histogram_test.cpp
    ledger_test.cpp
    load_test_test.cpp
    offset_check_test.cpp
    omb_files_test.cpp
    page_test.cpp
    payload_test.cpp
    rate_search_test.cpp
    reading_goal_test.cpp
    report_test.cpp
    result_file_test.cpp
    schedule_test.cpp
    sizing_test.cpp
    steady_tally_test.cpp
    units_test.cpp
    verdict_test.cpp
  LIBS kafka_bench_parts kafka_boost_json kafka_yaml)
set_target_properties(bench_parts PROPERTIES UNITY_BUILD_BATCH_SIZE 0)
kafka_trust_strings(bench_parts)
# Its figure depends on the time that it gets.
if(NOT KAFKA_EMULATED)
  add_test(NAME bench_parts/a_search_finds_the_bandwidth COMMAND bench_parts "[bandwidth]")
  set_tests_properties(bench_parts/a_search_finds_the_bandwidth PROPERTIES LABELS "bench;slow" RUN_SERIAL ON TIMEOUT 300)
endif()

# kafka-bench from the outside, on the fake cluster; a test for each class, so that they run side by side.
# They need Linux, so builds with a selection of suites leave them out.
if(TARGET kafka-cli AND NOT KAFKA_TEST_SUITES)
  find_package(Python3 REQUIRED COMPONENTS Interpreter)
  foreach(class IN ITEMS Produce Latency Consume Steady Settings Signals Endings)
    add_test(NAME fake_bench/${class}
      COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_LIST_DIR}/bench_test.py" $<TARGET_FILE:kafka-bench>
        $<TARGET_FILE:kafka-cli> ${class})
    set_tests_properties(fake_bench/${class} PROPERTIES LABELS fake TIMEOUT 300)
  endforeach()
  foreach(class IN ITEMS Run Samples Refusals Processes JointSearch Report)
    add_test(NAME fake_bench/${class}
      COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_LIST_DIR}/run_test.py" $<TARGET_FILE:kafka-bench>
        $<TARGET_FILE:kafka-cli> ${class})
    set_tests_properties(fake_bench/${class} PROPERTIES LABELS fake TIMEOUT 300)
  endforeach()
  foreach(class IN ITEMS Consume Steady Signals Endings Run Processes JointSearch)  # they measure in real time
    set_property(TEST fake_bench/${class} APPEND PROPERTY LABELS slow)
  endforeach()
  add_test(NAME fake_bench/Compare
    COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_LIST_DIR}/compare_test.py" $<TARGET_FILE_DIR:kafka-bench>)
  set_tests_properties(fake_bench/Compare PROPERTIES LABELS "fake;slow" TIMEOUT 300)
endif()
