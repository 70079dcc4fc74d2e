# SPDX-License-Identifier: Apache-2.0
add_compile_options(${KAFKA_ACCESS_CHECKS})  # see cmake/kafka_build.cmake
kafka_add_test(unit_base SOURCES
  backoff_test.cpp
  base64_test.cpp
  buffer_pool_test.cpp
  compact_variant_test.cpp
  deadline_test.cpp
  fnv1a_test.cpp
  iso_duration_test.cpp
  iso_time_test.cpp
  json_object_test.cpp
  name_matcher_test.cpp
  shared_bytes_test.cpp
  sizes_test.cpp
  text_test.cpp
  timed_list_test.cpp
  url_test.cpp
  utf8_test.cpp
  words_test.cpp)
