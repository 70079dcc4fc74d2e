# SPDX-License-Identifier: Apache-2.0
# How everything of ours is compiled: build type, output folders, ccache, sanitizers, warnings.

get_property(multi_config GLOBAL PROPERTY GENERATOR_IS_MULTI_CONFIG)
if(PROJECT_IS_TOP_LEVEL)
  if(NOT multi_config AND NOT CMAKE_BUILD_TYPE)
    set(CMAKE_BUILD_TYPE Release CACHE STRING "The build type" FORCE)
  endif()
  set(CMAKE_RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")
  set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
  if(BUILD_SHARED_LIBS)
    set(CMAKE_INSTALL_RPATH "$ORIGIN/../${CMAKE_INSTALL_LIBDIR}")
  endif()
endif()

# True where our libraries are compiled as for a release. A project that includes them with neither a build type nor flags gets
# them so, too: without optimization they are many times slower.
set(KAFKA_OPTIMIZED $<CONFIG:Release>)
if(NOT multi_config AND NOT CMAKE_BUILD_TYPE AND NOT CMAKE_CXX_FLAGS)
  set(KAFKA_OPTIMIZED 1)
  message(STATUS "asio-kafka: optimized, since CMAKE_BUILD_TYPE is empty")
endif()

if(KAFKA_CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER)
  find_program(CCACHE_PROGRAM ccache)
  mark_as_advanced(CCACHE_PROGRAM)
  if(CCACHE_PROGRAM)
    # NOHASHDIR: a second checkout or build folder may use what the first one compiled.
    # The sloppiness lets it cache what was compiled with a precompiled header.
    set(CMAKE_CXX_COMPILER_LAUNCHER env CCACHE_NOHASHDIR=1 "CCACHE_BASEDIR=${CMAKE_CURRENT_SOURCE_DIR}"
      CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime ${CCACHE_PROGRAM})
    add_compile_options($<$<CXX_COMPILER_ID:GNU>:-fpch-preprocess>)
  endif()
endif()

if(PROJECT_IS_TOP_LEVEL)
  # gcc collects garbage later, at the price of memory: a twentieth less time, with sanitizers a sixth.
  add_compile_options("$<$<CXX_COMPILER_ID:GNU>:SHELL:--param ggc-min-heapsize=600000>")
endif()

# For code that records do not pass one by one, and for the embedded cluster. With gcc, few passes and little inlining take a quarter
# less time than -Os, for an eighth more code. -ftree-pta must stay on: without it, gcc 12 generates wrong code.
set(KAFKA_COMPACT_OPTIONS -Os)
if(NOT KAFKA_SMALL)
  set(KAFKA_COLD_OPTIONS -O1)
  if(CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    set(KAFKA_COMPACT_OPTIONS -O1 -finline-limit=8 -fno-ipa-modref -fipa-icf -fcrossjumping -foptimize-sibling-calls)
  endif()
endif()

set(KAFKA_SANITIZE "" CACHE STRING "Sanitizers for the whole build: 'address,undefined', 'thread' or 'fuzzer-no-link,...'")
if(KAFKA_SANITIZE)
  add_compile_options(-fsanitize=${KAFKA_SANITIZE} -fno-sanitize-recover=all -fno-omit-frame-pointer)
  add_link_options(-fsanitize=${KAFKA_SANITIZE})
  if(KAFKA_SANITIZE MATCHES "address.*undefined" AND NOT KAFKA_FUZZ)
    # These two checks at every access take half of the time to compile. A null pointer that is used stops the program
    # without them, too. Where bytes are read as numbers they stay: in the sources of those floors, and in their unit
    # tests, whose copies of inline functions are the ones that get linked.
    add_compile_options(-fno-sanitize=null,alignment)
    set(KAFKA_ACCESS_CHECKS -fsanitize=null,alignment)
  endif()
  if(KAFKA_SANITIZE MATCHES "thread")
    # Asio's fences are invisible to the thread sanitizer, which then reports races that are none.
    add_compile_definitions(BOOST_ASIO_DISABLE_FENCED_BLOCK)
    add_compile_options($<$<CXX_COMPILER_ID:GNU>:-Wno-tsan>)
  endif()
endif()

# What every target of ours compiles with and nobody else gets; link it as $<BUILD_INTERFACE:asio_kafka_internal>.
# kafka_testing.cmake adds the warnings.
add_library(asio_kafka_internal INTERFACE)
target_include_directories(asio_kafka_internal INTERFACE "${CMAKE_CURRENT_SOURCE_DIR}/src")
target_compile_options(asio_kafka_internal INTERFACE
  $<$<BOOL:${KAFKA_WERROR}>:-Werror>
  # gcc 12 warns of overlapping copies inside std::string that cannot happen (gcc bug 105651).
  $<$<AND:$<CXX_COMPILER_ID:GNU>,$<VERSION_LESS:$<CXX_COMPILER_VERSION>,13>>:-Wno-restrict>
  # The archive is position independent too, so that both libraries share their objects; this gives back the inlining
  # that -fPIC would forbid.
  $<$<CXX_COMPILER_ID:GNU>:-fno-semantic-interposition>)

# kafka_compile_together(TARGET GROUP PATTERN [GROUP PATTERN]...): compiles the sources whose paths match a pattern as one; the first
# pattern that matches counts. Most of the time goes into templates that the sources of a subject share, and so it is spent once.
# Names in anonymous namespaces must differ within a group.
function(kafka_compile_together target)
  if(NOT KAFKA_UNITY)
    kafka_precompile_headers(${target})
    return()
  endif()
  # A local name may be another source's, too.
  set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP
    UNITY_BUILD_CODE_BEFORE_INCLUDE "#pragma GCC diagnostic ignored \"-Wshadow\"")
  target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)  # it takes such sources for headers
  get_target_property(sources ${target} SOURCES)
  list(FILTER sources INCLUDE REGEX "[.]cpp$")
  foreach(source IN LISTS sources)
    string(REPLACE "${CMAKE_CURRENT_SOURCE_DIR}/" "" path "${source}")
    set(rules ${ARGN})
    while(rules)
      list(POP_FRONT rules group pattern)
      if(path MATCHES "^(${pattern})")
        set_source_files_properties("${source}" PROPERTIES UNITY_GROUP ${group})
        break()
      endif()
    endwhile()
  endforeach()
endfunction()

# kafka_precompile_headers(TARGET): what nearly every source includes.
function(kafka_precompile_headers target)
  if(KAFKA_PCH AND NOT KAFKA_SANITIZE)
    # No header of ours: the compiler cache may bring the precompiled file of another checkout, where each of them would count as
    # another file, in spite of #pragma once.
    target_precompile_headers(${target} PRIVATE <algorithm> <chrono> <cstdint> <functional> <map> <memory> <optional> <set>
      <string> <string_view> <unordered_map> <utility> <variant> <vector>)
    # clang forgets that the standard library's precompiled headers may use what they deprecate.
    target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:Clang>:-Wno-deprecated-declarations>)
  endif()
endfunction()
