# SPDX-License-Identifier: Apache-2.0
# Stress programs for the thread sanitizer. Only `scripts/test --races` builds and runs them.
if(NOT TARGET asio_kafka_rdkafka)
  return()
endif()
foreach(api IN ITEMS client rdkafka)
  add_executable(races_${api} EXCLUDE_FROM_ALL ${api}.cpp)
  set_target_properties(races_${api} PROPERTIES CXX_EXTENSIONS OFF)
  target_compile_features(races_${api} PRIVATE cxx_std_20)
  target_include_directories(races_${api} PRIVATE "${PROJECT_SOURCE_DIR}/tests")
  target_link_libraries(races_${api} PRIVATE asio_kafka_${api} asio_kafka_internal)
  target_link_options(races_${api} PRIVATE ${kafka_fast_linker})
endforeach()

# The preset builds no examples, and this example has threads that share state.
add_executable(races_service EXCLUDE_FROM_ALL "${PROJECT_SOURCE_DIR}/examples/thread_pool_service.cpp")
set_target_properties(races_service PROPERTIES CXX_EXTENSIONS OFF)
target_link_libraries(races_service PRIVATE asio_kafka::client)
target_link_options(races_service PRIVATE ${kafka_fast_linker})
