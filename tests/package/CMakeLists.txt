# SPDX-License-Identifier: Apache-2.0
find_package(Python3 REQUIRED COMPONENTS Interpreter)
add_test(NAME package/the_demo_says_what_to_install COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/demo_test.py")
set_tests_properties(package/the_demo_says_what_to_install PROPERTIES LABELS package TIMEOUT 300)

add_test(NAME package/no_script_changes_the_machine_when_it_is_asked_for_help
  COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/help_test.py")
set_tests_properties(package/no_script_changes_the_machine_when_it_is_asked_for_help PROPERTIES LABELS package TIMEOUT 300)

add_test(NAME package/ci_runs_the_default_tests_as_on_a_new_machine COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/ci_test.py")
set_tests_properties(package/ci_runs_the_default_tests_as_on_a_new_machine PROPERTIES LABELS package TIMEOUT 300)

add_test(NAME package/a_release_needs_a_clean_commit_and_has_reproducible_sources
  COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/release_test.py")
set_tests_properties(package/a_release_needs_a_clean_commit_and_has_reproducible_sources PROPERTIES LABELS package TIMEOUT 300)

if(KAFKA_LINUX AND KAFKA_HAVE_ZLIB AND NOT CMAKE_CROSSCOMPILING)
  add_test(NAME package/released_binaries_are_hardened_and_have_symbols_and_a_list_of_their_libraries
    COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/binaries_test.py" "${CMAKE_CXX_COMPILER}")
  set_tests_properties(package/released_binaries_are_hardened_and_have_symbols_and_a_list_of_their_libraries PROPERTIES LABELS package TIMEOUT 300)
endif()

if(TARGET kafka-cli AND KAFKA_HAVE_TLS AND KAFKA_LINUX AND NOT CMAKE_CROSSCOMPILING)
  add_test(NAME package/the_authorities_of_the_system_are_trusted_and_no_others
    COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/system_trust_test.py" $<TARGET_FILE:kafka-cli> $<BOOL:${KAFKA_STATIC}>)
  set_tests_properties(package/the_authorities_of_the_system_are_trusted_and_no_others PROPERTIES LABELS package TIMEOUT 300 SKIP_RETURN_CODE 4)
endif()

file(READ "${PROJECT_SOURCE_DIR}/ports/asio-kafka/vcpkg.json" port)
string(JSON port_version GET "${port}" version)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${PROJECT_SOURCE_DIR}/ports/asio-kafka/vcpkg.json")
add_test(NAME package/the_vcpkg_port_has_the_version_of_the_project COMMAND test "${port_version}" = "${PROJECT_VERSION}")
set_tests_properties(package/the_vcpkg_port_has_the_version_of_the_project PROPERTIES LABELS package)

# What `cmake --install` gives is used as a user would.
if(NOT KAFKA_INSTALL OR NOT TARGET asio_kafka_fake)
  return()
endif()
find_program(PKG_CONFIG pkg-config REQUIRED)

set(kinds static)
if(BUILD_SHARED_LIBS)
  set(kinds shared)
elseif(KAFKA_BOTH_LIBRARIES)
  set(kinds static shared)
endif()
foreach(kind IN LISTS kinds)
  add_test(NAME package/${kind} COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/check" ${kind}
    "${PROJECT_BINARY_DIR}" "${CMAKE_CXX_COMPILER}" "${CMAKE_BUILD_TYPE}")
  # One after the other, so that the second finds the programs of the first in ccache.
  set_tests_properties(package/${kind} PROPERTIES LABELS package TIMEOUT 900 RESOURCE_LOCK package_programs)
endforeach()

if(TARGET asio_kafka_rdkafka)
  add_test(NAME package/projects_for_librdkafka_find_it_under_each_name
    COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/rdkafka" "${CMAKE_CXX_COMPILER}" "${PROJECT_BINARY_DIR}")
  set_tests_properties(package/projects_for_librdkafka_find_it_under_each_name PROPERTIES LABELS package TIMEOUT 900)
  add_library(package_rdkafka_program OBJECT EXCLUDE_FROM_ALL rdkafka_program/program.cpp)  # never built: it gives the linter a command
  set_target_properties(package_rdkafka_program PROPERTIES CXX_STANDARD 17 CXX_EXTENSIONS OFF)
  target_link_libraries(package_rdkafka_program PRIVATE asio_kafka_rdkafka_cpp)
endif()

# beside_asio(NAME BOOST OPTION...). scripts/setup installs the other versions of Boost.
set(cache "$ENV{HOME}/.cache/asio-kafka")
if(DEFINED ENV{XDG_CACHE_HOME})
  set(cache "$ENV{XDG_CACHE_HOME}/asio-kafka")
endif()
function(beside_asio name boost)
  set(test package/the_blocking_clients_work_beside_asio_${name})
  list(JOIN kinds " " all_kinds)
  add_test(NAME ${test} COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/own_asio" "${PROJECT_BINARY_DIR}" "${CMAKE_CXX_COMPILER}" "${all_kinds}"
    "${boost}" ${ARGN})
  set_tests_properties(${test} PROPERTIES LABELS package TIMEOUT 900 SKIP_RETURN_CODE 4)
endfunction()
add_library(package_own_asio OBJECT EXCLUDE_FROM_ALL program/own_asio.cpp)  # never built: it gives the linter a command
target_link_libraries(package_own_asio PRIVATE asio_kafka_client)
beside_asio(of_boost_1_74 "${cache}/old-boost/usr/include" -include utility)  # its awaitable.hpp lacks that header
beside_asio(of_the_newest_boost "${cache}/new-boost/include")
beside_asio(with_other_settings "" -DBOOST_ASIO_ENABLE_HANDLER_TRACKING -DBOOST_ASIO_DISABLE_EPOLL
  -DBOOST_ASIO_DISABLE_THREAD_KEYWORD_EXTENSION)
foreach(name IN ITEMS of_boost_1_74 of_the_newest_boost)
  set_property(TEST package/the_blocking_clients_work_beside_asio_${name} APPEND PROPERTY LABELS nightly)
endforeach()

add_test(NAME package/a_static_lz4_is_linked_with_xxhash COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/static_lz4" "${CMAKE_CXX_COMPILER}")
set_tests_properties(package/a_static_lz4_is_linked_with_xxhash PROPERTIES LABELS package TIMEOUT 300)

# refuses(NAME MESSAGE OPTION...): configuring with these options prints that message. Nothing is built.
function(refuses name message)
  add_test(NAME package/${name} COMMAND "${CMAKE_COMMAND}" -S "${PROJECT_SOURCE_DIR}"
    -B "${CMAKE_CURRENT_BINARY_DIR}/${name}" -G "${CMAKE_GENERATOR}" "-DCMAKE_CXX_COMPILER=${CMAKE_CXX_COMPILER}" --fresh
    -DKAFKA_BUILD_TESTS=OFF ${ARGN})
  string(REPLACE " " "[ \n]+" message "${message}")  # CMake breaks the lines
  set_tests_properties(package/${name} PROPERTIES LABELS package TIMEOUT 300 PASS_REGULAR_EXPRESSION "${message}")
endfunction()
refuses(all_missing_packages_are_named_at_once "apt-get install libboost[0-9.]*-dev zlib1g-dev liblz4-dev"
  -DCMAKE_DISABLE_FIND_PACKAGE_Boost=ON -DCMAKE_DISABLE_FIND_PACKAGE_ZLIB=ON -DCMAKE_DISABLE_FIND_PACKAGE_lz4=ON)
refuses(libdeflate_is_refused_without_zlib "KAFKA_WITH_LIBDEFLATE needs KAFKA_WITH_ZLIB" -DKAFKA_WITH_LIBDEFLATE=ON -DKAFKA_WITH_ZLIB=OFF)
refuses(libdeflate_is_optional "faster gzip off .libdeflate.*Generating done" -DCMAKE_DISABLE_FIND_PACKAGE_libdeflate=ON)
if(KAFKA_HAVE_LZ4)  # any name of a shared library does
  refuses(one_file_is_not_built_with_a_shared_library "KAFKA_STATIC needs lz4 as a static library"
    -DKAFKA_STATIC=ON -Dlz4_LIBRARY=/lib/liblz4.so)
endif()
