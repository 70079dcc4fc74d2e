# SPDX-License-Identifier: Apache-2.0
# The same requests to a real broker and to the embedded cluster. Which version of Kafka is asked when the tests run: see
# contract.cmake, which ctest reads.
add_executable(contract_scripts
  access_scripts.cpp
  admin_scripts.cpp
  broker_scripts.cpp
  comparison.cpp
  contract_scripts.cpp
  group_scripts.cpp
  offset_scripts.cpp
  record_scripts.cpp
  requests.cpp
  share_scripts.cpp
  stage.cpp
  topic_scripts.cpp
  transaction_scripts.cpp)
target_link_libraries(contract_scripts PRIVATE kafka_message_json asio_kafka_fake)
set_target_properties(contract_scripts PROPERTIES CXX_EXTENSIONS OFF UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0)
target_link_options(contract_scripts PRIVATE ${kafka_fast_linker})

find_package(Python3 REQUIRED COMPONENTS Interpreter)
file(GENERATE OUTPUT "${CMAKE_CURRENT_BINARY_DIR}/programs.cmake" CONTENT
"set(contract_python [[${Python3_EXECUTABLE}]])
set(contract_scripts [[$<TARGET_FILE:contract_scripts>]])
set(contract_broker [[${PROJECT_SOURCE_DIR}/scripts/broker]])
set(contract_tests [[${CMAKE_CURRENT_SOURCE_DIR}]])
set(contract_folder [[${CMAKE_CURRENT_BINARY_DIR}]])
include([[${CMAKE_CURRENT_SOURCE_DIR}/contract.cmake]])
")
set_property(DIRECTORY APPEND PROPERTY TEST_INCLUDE_FILES "${CMAKE_CURRENT_BINARY_DIR}/programs.cmake")
