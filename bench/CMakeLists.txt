# SPDX-License-Identifier: Apache-2.0
add_subdirectory(program)

# The consumer of bench/concurrency.
add_executable(waiting_handlers EXCLUDE_FROM_ALL waiting_handlers.cpp)
set_target_properties(waiting_handlers PROPERTIES CXX_EXTENSIONS OFF)
target_link_libraries(waiting_handlers PRIVATE asio_kafka::client)
