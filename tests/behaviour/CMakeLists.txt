# SPDX-License-Identifier: Apache-2.0
# The record of what ordinary programs get; see README.md.
if(NOT TARGET kafka_test_virtual_time OR NOT TARGET asio_kafka_rdkafka OR BUILD_SHARED_LIBS)
  return()
endif()

# The embedded cluster with a private copy of the code that it shares with the client, so that it can serve another commit's client.
add_library(behaviour_cluster SHARED $<TARGET_OBJECTS:asio_kafka_fake_cold> $<TARGET_OBJECTS:asio_kafka_fake_facade_cold>)
target_link_libraries(behaviour_cluster PRIVATE asio_kafka_fake asio_kafka_client)
file(CONFIGURE OUTPUT cluster.map CONTENT "{ global: _ZN5kafka12fake_cluster*; _ZNK5kafka12fake_cluster*; local: *; };\n")
target_link_options(behaviour_cluster PRIVATE "LINKER:--version-script=${CMAKE_CURRENT_BINARY_DIR}/cluster.map" LINKER:--no-undefined)

set(own consuming_jobs.cpp main.cpp network.cpp producing_jobs.cpp querying_jobs.cpp scene.cpp situations.cpp)
set(reused fleet/listeners.cpp guarantees/cell.cpp guarantees/consuming/async_ways.cpp guarantees/consuming/blocking_ways.cpp
  guarantees/sending/async_forms.cpp guarantees/sending/blocking_forms.cpp)
list(TRANSFORM reused PREPEND "${PROJECT_SOURCE_DIR}/tests/")
add_executable(behaviour ${own} ${reused})
set_target_properties(behaviour PROPERTIES CXX_EXTENSIONS OFF UNITY_BUILD ON UNITY_BUILD_MODE GROUP
  UNITY_BUILD_CODE_BEFORE_INCLUDE "${KAFKA_ALLOW_SHADOWING}")
foreach(group IN ITEMS own reused)
  set_source_files_properties(${${group}} PROPERTIES UNITY_GROUP ${group})
endforeach()
target_compile_options(behaviour PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
target_include_directories(behaviour PRIVATE "${PROJECT_SOURCE_DIR}/tests")
target_link_libraries(behaviour PRIVATE behaviour_cluster asio_kafka_client asio_kafka_rdkafka asio_kafka_internal kafka_test_world)
target_link_options(behaviour PRIVATE ${kafka_fast_linker})
kafka_trust_strings(behaviour)

find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME behaviour/every_row_is_as_recorded
  COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/record.py" --build "${PROJECT_BINARY_DIR}")
add_test(NAME behaviour/changed_rows_are_found_and_ranked COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/rows_test.py")
set_tests_properties(behaviour/every_row_is_as_recorded PROPERTIES PROCESSORS 2 TIMEOUT 900)
set_property(DIRECTORY PROPERTY LABELS behaviour)
