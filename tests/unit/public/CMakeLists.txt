# SPDX-License-Identifier: Apache-2.0
kafka_add_test(unit_public SOURCES
  error_test.cpp
  log_test.cpp
  types_test.cpp)

# Programs in an older C++ get a sentence, before the errors that follow from it.
file(CONFIGURE OUTPUT older_language.cpp CONTENT "#include <kafka/kafka.hpp>\n")
add_test(NAME "unit_public/a program in C++17 is told what to set" COMMAND "${CMAKE_CXX_COMPILER}" -std=c++17 -fsyntax-only
  "-I${PROJECT_SOURCE_DIR}/include" "${CMAKE_CURRENT_BINARY_DIR}/older_language.cpp")
set_tests_properties("unit_public/a program in C++17 is told what to set" PROPERTIES
  PASS_REGULAR_EXPRESSION "asio-kafka needs C\\+\\+20" LABELS unit)

if(NOT CMAKE_CROSSCOMPILING)
  find_package(Python3 REQUIRED COMPONENTS Interpreter)
  separate_arguments(flags NATIVE_COMMAND "${CMAKE_CXX_FLAGS}")
  function(expect_compile_errors source name)
    add_test(NAME "unit_public/${name}" COMMAND_EXPAND_LISTS COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/compile_errors.py"
      "${CMAKE_CURRENT_SOURCE_DIR}/${source}" "${CMAKE_CXX_COMPILER}" ${flags} ${KAFKA_PUBLIC_OPTIONS}
      "-I${PROJECT_SOURCE_DIR}/include" "-I$<JOIN:$<TARGET_PROPERTY:Boost::headers,INTERFACE_INCLUDE_DIRECTORIES>,;-I>")
    set_tests_properties("unit_public/${name}" PROPERTIES LABELS unit)
  endfunction()
  expect_compile_errors(wrong_async_calls.cpp.in "a wrong argument of an asynchronous call gives one error that says what the call takes")
  expect_compile_errors(unmapped_types.cpp.in "a type that a serde cannot map gives one error that says what to do")
  if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 13)
    expect_compile_errors(temporary_structs.cpp.in "an asynchronous serde rejects a temporary that g++ 12 would miscompile")
  endif()
endif()
