# SPDX-License-Identifier: Apache-2.0
# The examples, run as processes against an embedded cluster that causes trouble. The tests send POSIX signals.
if(NOT KAFKA_BUILD_EXAMPLES OR WIN32)
  return()
endif()

kafka_add_test(examples_in_trouble LABELS fake SOURCES stage.cpp consumers_test.cpp retry_topic_test.cpp
  DEFINITIONS "KAFKA_EXAMPLES_FOLDER=\"$<TARGET_FILE_DIR:example_retry_topic>\"")
get_property(examples DIRECTORY "${PROJECT_SOURCE_DIR}/examples" PROPERTY BUILDSYSTEM_TARGETS)
list(FILTER examples INCLUDE REGEX "^example_")
add_dependencies(examples_in_trouble ${examples})

kafka_add_test(examples_in_virtual_time VIRTUAL_TIME LABELS fake SOURCES time_limit_test.cpp)

# For tests/integration/examples_test.py.
add_executable(guarded_poll_loop guarded_poll_loop.cpp)
set_target_properties(guarded_poll_loop PROPERTIES CXX_EXTENSIONS OFF)
target_compile_options(guarded_poll_loop PRIVATE $<TARGET_PROPERTY:asio_kafka_internal,INTERFACE_COMPILE_OPTIONS>)
target_link_libraries(guarded_poll_loop PRIVATE asio_kafka::client)
target_link_options(guarded_poll_loop PRIVATE ${kafka_fast_linker})
