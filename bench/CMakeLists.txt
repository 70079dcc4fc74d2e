# SPDX-License-Identifier: Apache-2.0
add_subdirectory(program)

# Our C++ clients in the scaled jobs of bench/compare.
add_executable(scaled_work scaled_work.cpp)
set_target_properties(scaled_work PROPERTIES CXX_EXTENSIONS OFF)
target_link_libraries(scaled_work PRIVATE asio_kafka::registry asio_kafka::fake)

# The consumers of bench/concurrency. bench/compare runs the first, too.
add_executable(waiting_handlers waiting_handlers.cpp)
add_executable(loop_cases EXCLUDE_FROM_ALL loop_cases.cpp)
foreach(program waiting_handlers loop_cases)
  set_target_properties(${program} PROPERTIES CXX_EXTENSIONS OFF)
  target_link_libraries(${program} PRIVATE asio_kafka::client)
endforeach()

add_executable(processor_cases EXCLUDE_FROM_ALL processor_cases.cpp)
set_target_properties(processor_cases PROPERTIES CXX_EXTENSIONS OFF)
target_link_libraries(processor_cases PRIVATE asio_kafka::client)

add_executable(loop_growth EXCLUDE_FROM_ALL loop_growth.cpp)
set_target_properties(loop_growth PROPERTIES CXX_EXTENSIONS OFF)
target_link_libraries(loop_growth PRIVATE asio_kafka::registry asio_kafka::fake)

# For bench/serdes, which compiles typed/avro_cpp.cpp itself.
add_executable(own_serdes EXCLUDE_FROM_ALL typed/own_serdes.cpp)
set_target_properties(own_serdes PROPERTIES CXX_EXTENSIONS OFF)
target_link_libraries(own_serdes PRIVATE asio_kafka::registry asio_kafka::fake)
