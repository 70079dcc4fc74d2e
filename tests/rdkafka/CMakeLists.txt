# SPDX-License-Identifier: Apache-2.0
# Programs written for librdkafka, on this library, against its own mock cluster.
if(NOT TARGET asio_kafka_rdkafka)
  return()
endif()
enable_language(C)
kafka_add_test(rdkafka_programs VIRTUAL_TIME SOURCES
    broker_statistics_test.cpp
    commit_timer_test.cpp
    committing_test.cpp
    consumer_statistics_test.cpp
    consuming_test.cpp
    lifetime_test.cpp
    offset_file_test.cpp
    position_test.cpp
    producing_test.cpp
    producing_calls_test.cpp
    producing_errors_test.cpp
    producing_statistics_test.cpp
    producing_topics_test.cpp
    queue_test.cpp
    rebalance_test.cpp
    settings_test.cpp
    simple_consumer_test.cpp
    stored_offsets_test.cpp
    subscribing_test.cpp
  LIBS asio_kafka_rdkafka)
set_target_properties(rdkafka_programs PROPERTIES UNITY_BUILD_BATCH_SIZE 24)
# Replaces the function that compresses gzip.
if(KAFKA_LINUX AND KAFKA_HAVE_ZLIB AND NOT KAFKA_STATIC)
  target_sources(rdkafka_programs PRIVATE producing_threads_test.cpp ../support/held_compression.cpp)
  target_link_libraries(rdkafka_programs PRIVATE ${CMAKE_DL_LIBS})
endif()
add_library(rdkafka_c_program OBJECT c_program.c)
set_target_properties(rdkafka_c_program PROPERTIES C_STANDARD 99 C_EXTENSIONS OFF)
target_compile_options(rdkafka_c_program PRIVATE -Wall -Wextra -Wpedantic -Werror)
target_link_libraries(rdkafka_c_program PRIVATE asio_kafka_rdkafka)
target_link_libraries(rdkafka_programs PRIVATE rdkafka_c_program)

kafka_add_test(rdkafka_functions VIRTUAL_TIME SOURCES
    admin_access_test.cpp
    admin_groups_test.cpp
    admin_topics_test.cpp
    conf_test.cpp
    connecting_test.cpp
    connections_test.cpp
    deviations_test.cpp
    interceptors_test.cpp
    metadata_test.cpp
    mock_test.cpp
    older_brokers_test.cpp
    pushed_metrics_test.cpp
    rejected_logins_test.cpp
    sharing_test.cpp
    values_test.cpp
  LIBS asio_kafka_rdkafka)
if(NOT KAFKA_SANITIZE)
  target_sources(rdkafka_functions PRIVATE cancellation_test.cpp fork_test.cpp)
endif()
if(TARGET kafka_test_virtual_time)  # they count round trips by the clock, or set it
  target_sources(rdkafka_functions PRIVATE scanning_test.cpp suspend_test.cpp)
  target_sources(rdkafka_programs PRIVATE backlog_test.cpp)
endif()

kafka_add_test(rdkafka_cpp VIRTUAL_TIME SOURCES
    cpp_connecting_test.cpp
    cpp_consuming_test.cpp
    cpp_exceptions_test.cpp
    cpp_objects_test.cpp
    cpp_producing_test.cpp
  LIBS asio_kafka_rdkafka_cpp asio_kafka_rdkafka)
if(NOT KAFKA_SANITIZE)
  target_sources(rdkafka_cpp PRIVATE cpp_cancellation_test.cpp)
endif()
# Not a system directory here, so that the header's warnings count.
add_library(rdkafka_cpp11_program OBJECT cpp11_program.cpp)
set_target_properties(rdkafka_cpp11_program PROPERTIES CXX_STANDARD 11 CXX_EXTENSIONS OFF)
target_include_directories(rdkafka_cpp11_program PRIVATE "${PROJECT_SOURCE_DIR}/src/rdkafka")
target_compile_options(rdkafka_cpp11_program PRIVATE -Wall -Wextra -Wpedantic -Werror)
target_link_libraries(rdkafka_cpp PRIVATE rdkafka_cpp11_program)

# Not a MODULE, whose extension on macOS is not the one that plugin.library.paths appends.
add_library(rdkafka_test_plugin SHARED plugin.c)
target_link_libraries(rdkafka_test_plugin PRIVATE asio_kafka_rdkafka)
target_sources(rdkafka_functions PRIVATE plugin_test.cpp)
add_dependencies(rdkafka_functions rdkafka_test_plugin)
set_source_files_properties(plugin_test.cpp PROPERTIES SKIP_PRECOMPILE_HEADERS ON SKIP_UNITY_BUILD_INCLUSION ON COMPILE_DEFINITIONS
  "KAFKA_TEST_PLUGIN=\"$<TARGET_FILE:rdkafka_test_plugin>\";KAFKA_TEST_NO_PLUGIN=\"$<TARGET_FILE:asio_kafka_rdkafka>\"")

find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_subdirectory(finder)
add_test(NAME rdkafka/headers_library_and_page_name_the_same_functions
  COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/interface_test.py" $<TARGET_FILE:asio_kafka_rdkafka>)
set_tests_properties(rdkafka/headers_library_and_page_name_the_same_functions PROPERTIES LABELS rdkafka)
add_test(NAME rdkafka/each_function_is_called_by_a_test_or_listed_as_missing
  COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/called_functions.py" $<TARGET_FILE:asio_kafka_rdkafka>
    $<TARGET_FILE:rdkafka_programs> $<TARGET_FILE:rdkafka_functions>)
add_test(NAME rdkafka/the_properties_page_matches_the_code
  COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/properties_test.py")
set_tests_properties(rdkafka/each_function_is_called_by_a_test_or_listed_as_missing
  rdkafka/the_properties_page_matches_the_code PROPERTIES LABELS rdkafka)

add_test(NAME rdkafka/launcher/OtherLoaders COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/launcher/other_loaders_test.py")
set_tests_properties(rdkafka/launcher/OtherLoaders PROPERTIES LABELS rdkafka)
if(TARGET asio_kafka_audit AND KAFKA_INSTALL AND NOT KAFKA_SANITIZE AND NOT CMAKE_CROSSCOMPILING)
  foreach(class IN ITEMS Replacing NewerBindings NothingElse Checking)
    add_test(NAME rdkafka/launcher/${class}
      COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/launcher/launcher_test.py" "${CMAKE_BINARY_DIR}" "${CMAKE_C_COMPILER}" ${class})
    set_tests_properties(rdkafka/launcher/${class} PROPERTIES LABELS rdkafka TIMEOUT 600)
  endforeach()
endif()

# Other people's programs cannot load a library that was built with a sanitizer.
if(TARGET kafka-cli AND NOT KAFKA_SANITIZE AND NOT CMAKE_CROSSCOMPILING)
  function(outside_test name script)
    add_test(NAME rdkafka/${name} COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/outside/${script}" ${ARGN})
    set_tests_properties(rdkafka/${name} PROPERTIES LABELS "rdkafka;slow" TIMEOUT 600 ENVIRONMENT "KAFKA_BUILD=${CMAKE_BINARY_DIR}")
  endfunction()
  outside_test(the_headers_have_the_values_layouts_and_prototypes_of_librdkafka headers)
  outside_test(kcat_and_the_wheel_of_confluent_kafka_send_and_read programs kcat python)
  # Nightly, because a new release of the binding must not fail the checks of an unrelated change.
  outside_test(the_newest_confluent_kafka_sends_and_reads programs newest_python)
  set_property(TEST rdkafka/the_newest_confluent_kafka_sends_and_reads APPEND PROPERTY LABELS nightly)
  if(KAFKA_HAVE_TLS)
    add_test(NAME rdkafka/assertions_managed_identities_and_revocation_lists
      COMMAND Python3::Interpreter -B "${PROJECT_SOURCE_DIR}/tests/fake/cli_logins_test.py" $<TARGET_FILE:kafka-cli> Librdkafka)
    add_test(NAME rdkafka/amazon_msk_with_iam
      COMMAND Python3::Interpreter -B "${PROJECT_SOURCE_DIR}/tests/fake/cli_aws_test.py" $<TARGET_FILE:kafka-cli> Librdkafka)
    set_tests_properties(rdkafka/assertions_managed_identities_and_revocation_lists rdkafka/amazon_msk_with_iam PROPERTIES
      LABELS rdkafka TIMEOUT 300 SKIP_RETURN_CODE 77 ENVIRONMENT "KAFKA_RDKAFKA=$<TARGET_FILE:asio_kafka_rdkafka>")
  endif()
endif()
