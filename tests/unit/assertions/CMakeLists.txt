# SPDX-License-Identifier: Apache-2.0
add_executable(assertion_violation violation.cpp)
target_compile_features(assertion_violation PRIVATE cxx_std_20)
target_link_libraries(assertion_violation PRIVATE asio_kafka_internal)

function(assertion_test name)
  add_test(NAME "unit_assertions/${name}" COMMAND ${ARGN})
  set_tests_properties("unit_assertions/${name}" PROPERTIES LABELS unit TIMEOUT 300)
endfunction()

function(abort_test name argument message)
  assertion_test("${name}" "${CMAKE_COMMAND}" -DPROGRAM=$<TARGET_FILE:assertion_violation> -DARGUMENT=${argument}
    "-DMESSAGE=${message}" -P "${CMAKE_CURRENT_SOURCE_DIR}/aborts.cmake")
endfunction()

assertion_test("the library contains assertions only in a checked build" "${CMAKE_COMMAND}"
  -DLIBRARY=$<TARGET_FILE:asio_kafka_client> -DEXPECTED=${KAFKA_ASSERTIONS} -P "${CMAKE_CURRENT_SOURCE_DIR}/contains.cmake")
if(NOT KAFKA_ASSERTIONS)
  assertion_test("a condition is not evaluated in an unchecked build" assertion_violation rule)
elseif(KAFKA_LINUX AND NOT CMAKE_CROSSCOMPILING)
  abort_test("a violated assertion aborts with its place, rule and condition" rule
    "violation.cpp:[0-9]+: KAFKA_ASSERT failed: a violated rule ...evaluations == 1")
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    abort_test("reading an empty optional aborts in a checked build" optional "optional.*Assertion")
  endif()
endif()
