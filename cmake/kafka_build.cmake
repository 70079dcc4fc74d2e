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
    set(CMAKE_INSTALL_RPATH "${KAFKA_ORIGIN}/../${CMAKE_INSTALL_LIBDIR}")
  endif()
endif()

# True where our libraries are compiled as for a release. A project that includes them and has chosen neither a build type nor
# an optimization level gets them so, too: without optimization they are many times slower.
# The build type Quick (cmake/targets.json) optimizes only the libraries.
set(KAFKA_OPTIMIZED $<CONFIG:Release,Quick>)
get_directory_property(inherited_options COMPILE_OPTIONS)
list(FILTER inherited_options EXCLUDE REGEX "<CONFIG:")
if(NOT multi_config AND NOT CMAKE_BUILD_TYPE AND
   NOT " ${CMAKE_CXX_COMPILER_ARG1} ${CMAKE_CXX_FLAGS} ${inherited_options} " MATCHES "[ \t;:][-/]O([0-9sgzdx]|fast)?[ \t;>]")
  set(KAFKA_OPTIMIZED 1)
  message(STATUS "asio-kafka: optimized, since CMAKE_BUILD_TYPE is empty")
endif()

if(KAFKA_CCACHE AND NOT CMAKE_CXX_COMPILER_LAUNCHER AND NOT CMAKE_HOST_WIN32)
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

# Optimization levels of a release build. With KAFKA_SMALL, everything is compiled for size instead.
# MSVC keeps the level of the build type.
if(NOT KAFKA_SMALL AND NOT MSVC)
  set(KAFKA_FAST_LEVEL -O2)  # what every record or request passes
  set(KAFKA_COLD_LEVEL -O1)  # what runs rarely, the embedded cluster and kafka-cli: it compiles more quickly than -Os
  set(KAFKA_SMALL_LEVEL -Os)  # what runs rarely, but is linked into every program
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

# Set on the directory, so that all our sources agree on them and no target exports them.
if(KAFKA_ASSERTIONS)
  add_compile_definitions(KAFKA_ASSERTIONS _GLIBCXX_ASSERTIONS)
  # Messages name files from the project's root, so that ccache can use one checkout's objects for another.
  add_compile_options("$<$<NOT:$<BOOL:${MSVC}>>:-fmacro-prefix-map=${PROJECT_SOURCE_DIR}/=>")
endif()

# What every target of ours compiles with and nobody else gets; link it as $<BUILD_INTERFACE:asio_kafka_internal>.
# CMakeLists.txt adds the warnings.
add_library(asio_kafka_internal INTERFACE)
target_include_directories(asio_kafka_internal INTERFACE "${CMAKE_CURRENT_SOURCE_DIR}/src")
target_compile_options(asio_kafka_internal INTERFACE
  $<$<BOOL:${KAFKA_WERROR}>:${KAFKA_WARNINGS_AS_ERRORS}>
  # gcc 12 warns of overlapping copies inside std::string that cannot happen (gcc bug 105651).
  $<$<AND:$<CXX_COMPILER_ID:GNU>,$<VERSION_LESS:$<CXX_COMPILER_VERSION>,13>>:-Wno-restrict>
  # The archive is position independent too, so that both libraries share their objects; this gives back the inlining
  # that -fPIC would forbid.
  $<$<CXX_COMPILER_ID:GNU>:-fno-semantic-interposition>)

# The libraries need exceptions, even in a project that has turned them off. Asio's objects have another layout there, so ours follow.
string(REGEX MATCHALL "-f(no-)?exceptions" exception_options "${CMAKE_CXX_FLAGS} ${inherited_options}")
if(exception_options MATCHES "-fno-exceptions$")
  target_compile_options(asio_kafka_internal INTERFACE -fexceptions)
  target_compile_definitions(asio_kafka_internal INTERFACE BOOST_ASIO_NO_EXCEPTIONS)
endif()

# kafka_add_to_own_unit(TARGET GROUP OPTIONS SOURCE...): where CMake's unity files do not serve. They leave out sources with options,
# and Meson would compile them and each of their sources too. These units follow CMake's, in the build and for the linker.
function(kafka_add_to_own_unit target group options)
  set(unit "${PROJECT_BINARY_DIR}/Unity/${target}_${group}.cpp")
  get_property(known GLOBAL PROPERTY "${unit}" SET)
  if(NOT known)
    target_sources(${target} PRIVATE "${unit}")
    set_property(SOURCE "${unit}" TARGET_DIRECTORY ${target} PROPERTY COMPILE_OPTIONS ${options})
    set_property(GLOBAL APPEND PROPERTY KAFKA_OWN_UNITS "${unit}")
    set_property(GLOBAL PROPERTY "${unit}" "${KAFKA_ALLOW_SHADOWING}\n")
  endif()
  foreach(source IN LISTS ARGN)
    get_filename_component(source "${source}" ABSOLUTE)
    set_property(GLOBAL APPEND_STRING PROPERTY "${unit}" "#include \"${source}\"\n")
  endforeach()
endfunction()

# Runs when the units are complete, so that unchanged files keep their times.
function(kafka_write_own_units)
  get_property(units GLOBAL PROPERTY KAFKA_OWN_UNITS)
  foreach(unit IN LISTS units)
    get_property(includes GLOBAL PROPERTY "${unit}")
    file(CONFIGURE OUTPUT "${unit}" CONTENT "@includes@" @ONLY)
  endforeach()
endfunction()
cmake_language(DEFER CALL kafka_write_own_units)

# kafka_sources(TARGET GROUP NAME [LEVEL COLD] SOURCE...): adds sources to a target. With KAFKA_UNITY, the sources of a group are
# compiled as one, so that the templates that they share are compiled once, and LEVEL lowers their optimization. Several folders may
# add to a group. Names in anonymous namespaces must differ within a group. Groups whose names begin with "async" are left out if
# Boost is too old for the asynchronous clients.
function(kafka_sources target)
  cmake_parse_arguments(PARSE_ARGV 1 arg "" "GROUP;LEVEL" "")
  if(arg_GROUP MATCHES "^async" AND NOT KAFKA_HAVE_ASYNC)
    return()
  endif()
  set(sources ${arg_UNPARSED_ARGUMENTS})
  if(KAFKA_ACCESS_CHECKS AND CMAKE_CURRENT_SOURCE_DIR MATCHES "/src/(base|net|protocol)$")
    set(checked ${sources})
    list(FILTER checked EXCLUDE REGEX "^messages/")
    list(FILTER sources INCLUDE REGEX "^messages/")
    kafka_add_to_own_unit(${target} ${arg_GROUP}_checked "${KAFKA_ACCESS_CHECKS}" ${checked})
  endif()
  if(KAFKA_UNITY AND (arg_LEVEL OR MESON_PS_LOADED))
    kafka_add_to_own_unit(${target} ${arg_GROUP} "$<${KAFKA_OPTIMIZED}:${KAFKA_${arg_LEVEL}_LEVEL}>" ${sources})
  elseif(sources)
    target_sources(${target} PRIVATE ${sources})
    set_source_files_properties(${sources} TARGET_DIRECTORY ${target} PROPERTIES UNITY_GROUP ${arg_GROUP})
  endif()
endfunction()

# kafka_compile_together(TARGET): compiles each group of kafka_sources as one. Without KAFKA_UNITY, it precompiles headers instead.
function(kafka_compile_together target)
  if(NOT KAFKA_UNITY)
    kafka_precompile_headers(${target})
    return()
  endif()
  # A local name may be another source's, too.
  set_target_properties(${target} PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP
    UNITY_BUILD_CODE_BEFORE_INCLUDE "${KAFKA_ALLOW_SHADOWING}")
  target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)  # it takes such sources for headers
endfunction()

# kafka_precompile_headers(TARGET): what nearly every source includes.
function(kafka_precompile_headers target)
  if(KAFKA_PCH AND NOT KAFKA_SANITIZE)
    # No header of ours: the compiler cache may bring the precompiled file of another checkout, where each of them would count as
    # another file, in spite of #pragma once.
    target_precompile_headers(${target} PRIVATE <algorithm> <chrono> <cstdint> <functional> <map> <memory> <optional> <set>
      <string> <string_view> <unordered_map> <utility> <variant> <vector>)
    # clang forgets that the standard library's precompiled headers may use what they deprecate.
    target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:Clang,AppleClang>:-Wno-deprecated-declarations>)
  endif()
endfunction()
