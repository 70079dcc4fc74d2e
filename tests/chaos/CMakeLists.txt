# SPDX-License-Identifier: Apache-2.0
# Programs that the tests in ../integration disturb, for what kafka-cli does not tell. They see public headers only.
if(NOT TARGET kafka-cli)
  return()
endif()

add_executable(chaos_transactions transaction_mover.cpp)
add_executable(chaos_load load.cpp)
add_executable(chaos_member member.cpp)
add_executable(chaos_processor processor.cpp)
foreach(program IN ITEMS chaos_transactions chaos_load chaos_member chaos_processor)
  target_include_directories(${program} PRIVATE "${PROJECT_SOURCE_DIR}")
  target_compile_options(${program} PRIVATE $<TARGET_PROPERTY:asio_kafka_internal,INTERFACE_COMPILE_OPTIONS>)
  target_link_libraries(${program} PRIVATE asio_kafka::client)
  target_link_options(${program} PRIVATE ${kafka_fast_linker})
  set_target_properties(${program} PROPERTIES CXX_EXTENSIONS OFF)
endforeach()
