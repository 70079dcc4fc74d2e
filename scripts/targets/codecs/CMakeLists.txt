# SPDX-License-Identifier: Apache-2.0
# Static zlib, lz4, zstd and snappy from the source trees in SOURCES, for scripts/targets/libraries.
cmake_minimum_required(VERSION 3.25)
project(codecs LANGUAGES C CXX)

set(CMAKE_POSITION_INDEPENDENT_CODE ON)
set(CMAKE_INSTALL_LIBDIR lib)
add_compile_options(-O1 -w)

function(codec name folder headers)
  list(TRANSFORM ARGN PREPEND "${SOURCES}/${folder}/" OUTPUT_VARIABLE patterns)
  list(TRANSFORM headers PREPEND "${SOURCES}/${folder}/")
  file(GLOB sources ${patterns})
  add_library(${name} STATIC ${sources})
  install(TARGETS ${name})
  install(FILES ${headers} TYPE INCLUDE)
endfunction()

codec(z zlib "zlib.h;zconf.h" *.c)
target_compile_definitions(z PRIVATE HAVE_UNISTD_H fdopen=fdopen)  # zlib 1.2.13 would define fdopen away on macOS
codec(lz4 lz4/lib "lz4.h;lz4hc.h;lz4frame.h" *.c)
codec(zstd libzstd/lib "zstd.h;zstd_errors.h" common/*.c compress/*.c decompress/*.c)
target_compile_definitions(zstd PRIVATE ZSTD_DISABLE_ASM ZSTD_NO_INLINE DYNAMIC_BMI2=0)

# snappy generates two headers, so its own project builds it.
set(SNAPPY_BUILD_TESTS OFF CACHE BOOL "")
set(SNAPPY_BUILD_BENCHMARKS OFF CACHE BOOL "")
add_subdirectory("${SOURCES}/snappy" snappy)
