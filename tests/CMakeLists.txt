# SPDX-License-Identifier: Apache-2.0
add_compile_options(${kafka_test_options})
file(GLOB unit_folders CONFIGURE_DEPENDS LIST_DIRECTORIES true RELATIVE "${CMAKE_CURRENT_SOURCE_DIR}" unit/*)
set(folders support ${unit_folders} bench copy errors examples fake golden guarantees races random rdkafka sim fuzz tools)
if(NOT KAFKA_SANITIZE)  # these ask about the release build, or about no build at all
  list(APPEND folders chaos contract fleet guest integration readme tidy package)
endif()
if(KAFKA_SANITIZE MATCHES "thread")  # in what has one thread there is nothing to find
  set(folders support unit/base unit/cli unit/client unit/fake unit/net unit/system fake guarantees races random rdkafka)
endif()

# The other suites need Linux, and programs such as Java and kcat beside the tests.
set(suites "")
if(KAFKA_EMULATED OR WIN32)
  set(suites unit sim targets)
elseif(CMAKE_CROSSCOMPILING OR NOT KAFKA_LINUX)
  set(suites unit sim fake targets)
endif()
set(KAFKA_TEST_SUITES "${suites}" CACHE STRING "Build only these of the suites unit, sim, fake and targets")
mark_as_advanced(KAFKA_TEST_SUITES)
if(KAFKA_TEST_SUITES)
  set(folders ${KAFKA_TEST_SUITES})
  if("unit" IN_LIST folders)
    list(PREPEND folders ${unit_folders} bench)
    include(tools/wire_roundtrip.cmake)  # for the golden tests
  endif()
  if(NOT folders STREQUAL "targets")
    list(PREPEND folders support)
  endif()
endif()

if("sim" IN_LIST folders)  # from here, so that it does not inherit the label slow
  list(APPEND folders sim/outages)
endif()

foreach(folder IN LISTS folders)
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt")
    add_subdirectory(${folder})
  endif()
endforeach()
