# SPDX-License-Identifier: Apache-2.0
# What `scripts/test --on TARGET` checks besides the other suites: the finished programs and libraries, as a user gets them.
set(runs ON)
if(CMAKE_CROSSCOMPILING AND NOT CMAKE_CROSSCOMPILING_EMULATOR)
  set(runs OFF)
endif()

function(target_test name)
  add_test(NAME ${name} COMMAND ${ARGN})
  set_tests_properties(${name} PROPERTIES LABELS targets TIMEOUT 900)
endfunction()

if(TARGET kafka-cli AND runs)
  target_test(kafka-cli/demo kafka-cli demo)
endif()
if(TARGET kafka-cli AND KAFKA_STATIC AND NOT KAFKA_HAS_GLIBC AND NOT APPLE AND NOT WIN32)
  target_test(kafka-cli/is_fully_static file $<TARGET_FILE:kafka-cli>)
  set_tests_properties(kafka-cli/is_fully_static PROPERTIES PASS_REGULAR_EXPRESSION "statically linked|static-pie linked")
endif()

if(KAFKA_INSTALL AND NOT KAFKA_STATIC)
  set(kinds static)
  if(BUILD_SHARED_LIBS)
    set(kinds shared)
  elseif(KAFKA_BOTH_LIBRARIES)
    list(APPEND kinds shared)
  endif()
  foreach(kind IN LISTS kinds)
    target_test(targets/a_program_builds_with_the_installed_${kind}_libraries "${CMAKE_COMMAND}" "-DBUILD=${PROJECT_BINARY_DIR}"
      -DKIND=${kind} -DCONFIG=$<CONFIG> -DRUNS=${runs} -P "${CMAKE_CURRENT_SOURCE_DIR}/installed.cmake")
  endforeach()
  # What the user's project has in common with this build.
  file(CONFIGURE OUTPUT "${PROJECT_BINARY_DIR}/tests/targets/settings.cmake" @ONLY CONTENT [=[
set(generator [[@CMAKE_GENERATOR@]])
set(toolchain [[@CMAKE_TOOLCHAIN_FILE@]])
set(compiler [[@CMAKE_CXX_COMPILER@]])
set(prefixes [[@CMAKE_PREFIX_PATH@]])
set(emulator [[@CMAKE_CROSSCOMPILING_EMULATOR@]])
set(libdir [[@CMAKE_INSTALL_LIBDIR@]])
set(public_flags [[@KAFKA_PUBLIC_DEFINITIONS@;@KAFKA_PUBLIC_OPTIONS@;@KAFKA_SYSTEM_LIBRARIES@]])
]=])
endif()

find_package(Python3 REQUIRED COMPONENTS Interpreter)
if(TARGET asio_kafka_rdkafka AND NOT runs)
  target_test(targets/librdkafka_has_the_usual_name_and_exports "${Python3_EXECUTABLE}" -B
    "${CMAKE_CURRENT_SOURCE_DIR}/librdkafka_test.py" $<TARGET_FILE:asio_kafka_rdkafka>)
endif()

if(WIN32 AND CMAKE_CROSSCOMPILING_EMULATOR AND TARGET kafka-cli)
  add_custom_command(OUTPUT readme_program.cpp
    COMMAND "${Python3_EXECUTABLE}" -B "${PROJECT_SOURCE_DIR}/tests/readme/readme.py" snippet readme_program.cpp
    DEPENDS "${PROJECT_SOURCE_DIR}/README.md" "${PROJECT_SOURCE_DIR}/tests/readme/readme.py" VERBATIM)
  add_executable(readme_program "${CMAKE_CURRENT_BINARY_DIR}/readme_program.cpp")
  target_link_libraries(readme_program PRIVATE asio_kafka::client)
  target_test(targets/windows_programs_work_with_a_real_broker "${Python3_EXECUTABLE}" -B
    "${CMAKE_CURRENT_SOURCE_DIR}/real_broker_test.py" ${CMAKE_CROSSCOMPILING_EMULATOR} $<TARGET_FILE:kafka-cli>
    $<TARGET_FILE:readme_program>)
  target_test(kafka-cli/windows "${Python3_EXECUTABLE}" -B "${PROJECT_SOURCE_DIR}/tests/fake/cli_windows_test.py"
    ${CMAKE_CROSSCOMPILING_EMULATOR} $<TARGET_FILE:kafka-cli>)
endif()
