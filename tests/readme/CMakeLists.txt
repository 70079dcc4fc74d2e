# SPDX-License-Identifier: Apache-2.0
# The README's program is compiled and run, the table of APIs is compared with the code's, the pieces of C++ in docs/
# stand in examples/, links lead somewhere, and the manual stays within its size.
find_package(Python3 REQUIRED COMPONENTS Interpreter)

add_custom_command(
  OUTPUT "${CMAKE_CURRENT_BINARY_DIR}/readme_program.cpp"
  COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/readme.py" snippet
          "${CMAKE_CURRENT_BINARY_DIR}/readme_program.cpp"
  DEPENDS "${PROJECT_SOURCE_DIR}/README.md" readme.py)
add_executable(readme_program "${CMAKE_CURRENT_BINARY_DIR}/readme_program.cpp")
set_target_properties(readme_program PROPERTIES CXX_EXTENSIONS OFF)
target_link_libraries(readme_program PRIVATE asio_kafka::client)
if(TARGET with_fake_cluster)  # all_but_slow leaves out its folder
  add_dependencies(readme_program with_fake_cluster)
endif()

add_executable(api-table "${PROJECT_SOURCE_DIR}/tests/tools/api_table.cpp")
set_target_properties(api-table PROPERTIES CXX_EXTENSIONS OFF)
target_link_libraries(api-table PRIVATE asio_kafka_client asio_kafka_internal)

add_test(NAME readme/the_program_of_the_first_screen_runs COMMAND with_fake_cluster $<TARGET_FILE:readme_program>)
set_tests_properties(readme/the_program_of_the_first_screen_runs PROPERTIES LABELS readme TIMEOUT 120
  PASS_REGULAR_EXPRESSION "0 three apples" FAIL_REGULAR_EXPRESSION "exited with [1-9]|killed by")
add_test(NAME readme/the_table_of_apis_is_the_codes
  COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/readme.py" table $<TARGET_FILE:api-table>)
add_test(NAME readme/the_pages_show_lines_of_the_examples
  COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/readme.py" blocks)
add_test(NAME readme/the_steps_of_the_tutorial_lead_to_its_examples
  COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/tutorial_steps.py" check)
add_test(NAME readme/links_lead_somewhere_and_each_example_is_listed
  COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/readme.py" links)
add_test(NAME readme/the_pages_name_the_tested_versions_of_kafka
  COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/kafka_versions_test.py")
add_test(NAME readme/the_manual_stays_within_its_size
  COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/size_test.py")
set_tests_properties(readme/the_table_of_apis_is_the_codes readme/the_pages_show_lines_of_the_examples
  readme/the_pages_name_the_tested_versions_of_kafka readme/the_manual_stays_within_its_size
  readme/the_steps_of_the_tutorial_lead_to_its_examples readme/links_lead_somewhere_and_each_example_is_listed
  PROPERTIES LABELS readme)

# Only in a build like that of scripts/demo.
if(CMAKE_GENERATOR STREQUAL "Ninja" AND CMAKE_BUILD_TYPE STREQUAL "Release" AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND
   PROJECT_IS_TOP_LEVEL AND KAFKA_INSTALL AND TARGET kafka-cli AND KAFKA_HAVE_TLS AND KAFKA_HAVE_SNAPPY AND NOT BUILD_SHARED_LIBS)
  add_test(NAME readme/the_steps_after_the_demo_use_its_build
    COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/steps_test.py" "${PROJECT_BINARY_DIR}" $<TARGET_OBJECTS:readme_program>)
  set_tests_properties(readme/the_steps_after_the_demo_use_its_build PROPERTIES LABELS readme TIMEOUT 120)
endif()
