# SPDX-License-Identifier: Apache-2.0
cmake_minimum_required(VERSION 3.22...3.25)
project(asio_kafka VERSION 0.13.0 DESCRIPTION "An Apache Kafka client for C++20 on Boost.Asio" LANGUAGES CXX)

# Meson's cmake.subproject configures this project on its own, but wants only what an including project gets.
if(MESON_PS_LOADED)
  set(PROJECT_IS_TOP_LEVEL OFF)
endif()

# Newer compilers have warnings that nobody has seen yet. They must not keep users from building.
set(KAFKA_KNOWN_COMPILER OFF)
if(PROJECT_IS_TOP_LEVEL AND
   "${CMAKE_SYSTEM_NAME} ${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION}" MATCHES "^Linux (GNU 12|Clang 19)[.]")
  set(KAFKA_KNOWN_COMPILER ON)
endif()

option(KAFKA_BOTH_LIBRARIES "Beside the static libraries, link shared ones from the same objects" ${PROJECT_IS_TOP_LEVEL})
option(KAFKA_STATIC "Link all libraries but glibc into the programs, so that each is one file" OFF)
option(KAFKA_SELF_CONTAINED "As KAFKA_STATIC, but compiled for speed, and with a librdkafka.so.1 that contains them, too" OFF)
option(KAFKA_HARDENED "As in a release: Debian's hardening flags, build IDs, and no paths of this machine" OFF)
option(KAFKA_INSTALL "Generate the install rules" ${PROJECT_IS_TOP_LEVEL})
option(KAFKA_UNITY "Compile the sources of a subject as one: quicker in all, with 1 GB or more for each compiler" ON)
option(KAFKA_PCH "Precompile the headers that most sources include" ${PROJECT_IS_TOP_LEVEL})
option(KAFKA_FUZZ "Link the fuzz targets with libFuzzer (clang)" OFF)
option(KAFKA_WARN "Enable warnings without the tests too, so that a later build with tests can use the same objects" OFF)
option(KAFKA_WERROR "Treat warnings as errors" ${KAFKA_KNOWN_COMPILER})
option(KAFKA_CCACHE "Compile through ccache when it is found" ${PROJECT_IS_TOP_LEVEL})
include(CMakeDependentOption)
cmake_dependent_option(KAFKA_ASSERTIONS "For work on asio-kafka itself: abort when an invariant is violated" OFF PROJECT_IS_TOP_LEVEL OFF)

list(APPEND CMAKE_MODULE_PATH "${CMAKE_CURRENT_SOURCE_DIR}/cmake" "${CMAKE_CURRENT_SOURCE_DIR}/cmake/find")
include(GNUInstallDirs)
include(kafka_linkage)
include(kafka_system)
include(kafka_static)
include(kafka_hardening)
include(kafka_build)
include(kafka_dependencies)
include(kafka_versions)
include(kafka_boost_exports)
include(kafka_programs)

# Warnings are for those who change the code, and they build the tests. Others would only wait for them: a fifteenth of the time.
# Sanitizers cause false warnings.
if((KAFKA_BUILD_TESTS AND NOT KAFKA_SANITIZE) OR KAFKA_WARN)
  target_compile_options(asio_kafka_internal INTERFACE ${KAFKA_WARNINGS})
endif()

add_subdirectory(src)
# An archive that no shared library is linked from may do without position-independent code.
if(DEFINED CMAKE_POSITION_INDEPENDENT_CODE AND
   NOT (CMAKE_POSITION_INDEPENDENT_CODE OR BUILD_SHARED_LIBS OR KAFKA_BOTH_LIBRARIES OR TARGET asio_kafka_rdkafka))
  set_target_properties(asio_kafka_client ${KAFKA_PARTS} asio_kafka_fake asio_kafka_registry
    PROPERTIES POSITION_INDEPENDENT_CODE OFF)
endif()
include(kafka_json)

if(KAFKA_BUILD_TESTS)
  enable_testing()
  include(kafka_testing)
endif()
foreach(part IN ITEMS cli bench examples tests)
  string(TOUPPER ${part} upper)
  if(KAFKA_BUILD_${upper} AND EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt")
    add_subdirectory(${part})
  endif()
endforeach()
if(KAFKA_BUILD_TESTS)
  kafka_label_folders(slow examples tests/contract tests/errors tests/examples tests/fleet tests/guest tests/package
    tests/random tests/rdkafka/finder tests/sim tests/unit/fake)
  kafka_label_folders(seeded tests/random tests/sim tests/sim/outages)
endif()

if(KAFKA_INSTALL)
  include(kafka_install)
endif()
