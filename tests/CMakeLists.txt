# SPDX-License-Identifier: Apache-2.0
add_compile_options(${kafka_test_options})
file(GLOB unit_folders CONFIGURE_DEPENDS LIST_DIRECTORIES true RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" unit/*)
set(folders support ${unit_folders} bench errors fake golden random rdkafka sim fuzz tools)
if(NOT KAFKA_SANITIZE)  # these ask about the release build, or about no build at all
  list(APPEND folders chaos contract integration readme tidy package)
endif()
if(KAFKA_SANITIZE MATCHES "thread")  # in what has one thread there is nothing to find
  set(folders support unit/base unit/client fake random rdkafka)
endif()
if(CMAKE_CROSSCOMPILING)  # what needs no program of the target but the test itself
  set(folders support ${unit_folders} sim)
  include(tools/wire_roundtrip.cmake)  # for the golden tests
  if(TARGET kafka-cli)
    add_test(NAME kafka-cli/demo COMMAND kafka-cli demo)
  endif()
endif()
foreach(folder IN LISTS folders)
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt")
    add_subdirectory(${folder})
  endif()
endforeach()
