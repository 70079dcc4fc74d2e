# SPDX-License-Identifier: Apache-2.0
# Hostile bytes. With the fuzz preset (clang): cmake --preset fuzz && cmake --build build/fuzz --target fuzz &&
# ctest --test-dir build/fuzz -L fuzz runs each target for ten seconds; longer: build/fuzz/bin/fuzz_messages CORPUS.
if(NOT KAFKA_FUZZ)
  return()
endif()
add_custom_target(fuzz)
set(sources assertion_template.cpp avro.cpp gssapi.cpp http.cpp jaas.cpp json.cpp messages.cpp oauthbearer.cpp oidc.cpp otlp.cpp
  properties.cpp record_batches.cpp schema_frame.cpp socks.cpp stored_progress.cpp)
if(KAFKA_HAVE_TLS)
  list(APPEND sources jks.cpp scram.cpp)
endif()
foreach(source IN LISTS sources)
  string(REPLACE ".cpp" "" name "fuzz_${source}")
  add_executable(${name} ${source})
  target_link_libraries(${name} PRIVATE asio_kafka_fake asio_kafka_client $<BUILD_INTERFACE:asio_kafka_internal>)
  target_link_options(${name} PRIVATE -fsanitize=fuzzer)
  target_include_directories(${name} PRIVATE "${PROJECT_SOURCE_DIR}/tests")
  add_dependencies(fuzz ${name})
  string(REPLACE ".cpp" ".dict" words "${CMAKE_CURRENT_SOURCE_DIR}/${source}")
  set(dictionary "")
  if(EXISTS "${words}")
    set(dictionary "-dict=${words}" -len_control=0)
  endif()
  add_test(NAME fuzz/${name}
    COMMAND ${name} ${dictionary} -max_total_time=10 -timeout=2 -rss_limit_mb=1024 -malloc_limit_mb=256 -print_final_stats=1)
  set_tests_properties(fuzz/${name} PROPERTIES LABELS fuzz TIMEOUT 120)
endforeach()

target_link_libraries(fuzz_schema_frame PRIVATE asio_kafka_registry)
# The fuzz preset does not build kafka-cli.
file(GLOB avro_sources CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/cli/schemas/avro_*.cpp")
foreach(source IN ITEMS schemas/exact_number schemas/json_value text/base64 text/iso_time text/json_text)
  list(APPEND avro_sources "${PROJECT_SOURCE_DIR}/cli/${source}.cpp")
endforeach()
target_sources(fuzz_avro PRIVATE ${avro_sources})
target_include_directories(fuzz_avro PRIVATE "${PROJECT_SOURCE_DIR}")
