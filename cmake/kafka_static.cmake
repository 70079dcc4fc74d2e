# SPDX-License-Identifier: Apache-2.0
# KAFKA_STATIC: the programs contain every library but glibc. glibc stays shared, because host names are looked up by its
# plug-ins (NSS), which a program with a copy of its own cannot load reliably. On macOS the system's libraries stay shared, too.
# With musl, FreeBSD and MinGW, the programs are fully static.
# KAFKA_SELF_CONTAINED: librdkafka.so.1 contains them, too. scripts/portable has static libraries that are fit for that.

set(KAFKA_SMALL ${KAFKA_STATIC})
if(KAFKA_SELF_CONTAINED)
  set(KAFKA_STATIC ON)
  set(KAFKA_SMALL OFF)
endif()

if(KAFKA_STATIC)
  if(BUILD_SHARED_LIBS)
    message(FATAL_ERROR "asio-kafka: KAFKA_STATIC and BUILD_SHARED_LIBS exclude each other")
  endif()
  if(MSVC)
    message(FATAL_ERROR "asio-kafka: KAFKA_STATIC is not available with MSVC: set CMAKE_MSVC_RUNTIME_LIBRARY and use static dependencies")
  endif()
  set(KAFKA_BOTH_LIBRARIES OFF)
  set(CMAKE_FIND_LIBRARY_SUFFIXES .a)
  set(OPENSSL_USE_STATIC_LIBS ON)
  set(ZLIB_USE_STATIC_LIBS ON)
endif()
if(KAFKA_SMALL)
  # A file to copy should be small. This nearly halves our part; the options come after those of the build type, and win.
  add_compile_options(-Os -ffunction-sections -fdata-sections)
  # Compiling the whole program at once saves another tenth. The library files of such a build are for its programs only.
  include(CheckIPOSupported)
  check_ipo_supported(RESULT KAFKA_COMPILES_WHOLE LANGUAGES CXX)
  set(CMAKE_INTERPROCEDURAL_OPTIMIZATION ${KAFKA_COMPILES_WHOLE})
endif()

# kafka_check_static(TLS "TLS" libssl-dev OpenSSL::SSL ...): refuses a shared library that was found nevertheless, because
# an earlier run of CMake found it or the package names nothing else.
function(kafka_check_static switch what hint)
  if(NOT KAFKA_STATIC)
    return()
  endif()
  foreach(target IN LISTS ARGN)
    foreach(property IN ITEMS IMPORTED_LOCATION IMPORTED_LOCATION_RELEASE IMPORTED_LOCATION_NONE)
      get_target_property(file ${target} ${property})
      if(file AND NOT file MATCHES "\\.a$")
        message(FATAL_ERROR "asio-kafka: KAFKA_STATIC needs ${what} as a static library, but ${file} was found: install "
                            "${hint} and configure a new build folder, or add -DKAFKA_WITH_${switch}=OFF")
      endif()
    endforeach()
  endforeach()
endfunction()

# kafka_link_statically(kafka-cli): one stripped file, without what nothing calls.
function(kafka_link_statically target)
  if(NOT KAFKA_STATIC)
    return()
  endif()
  if(KAFKA_SELF_CONTAINED)
    target_link_libraries(${target} PRIVATE asio_kafka_own_libraries)
    # librdkafka's callbacks may throw through OpenSSL, so its tables for unwinding stay.
    target_link_options(${target} PRIVATE -static-libstdc++ -static-libgcc LINKER:--gc-sections,--as-needed,-z,defs,-z,relro,-z,now
      $<$<NOT:$<BOOL:${KAFKA_HARDENED}>>:-s>)  # a release keeps the symbols until it is installed
    # Vulnerability scanners find OpenSSL in a binary by this function's text, "OpenSSL X.Y.Z DATE", which the linker would drop.
    target_link_options(${target} PRIVATE LINKER:--undefined=OpenSSL_version)
    return()
  endif()
  if(APPLE)
    target_link_options(${target} PRIVATE ${KAFKA_DROP_UNUSED} LINKER:-x)
    return()
  endif()
  include(CheckCXXSymbolExists)
  check_cxx_symbol_exists(__GLIBC__ features.h KAFKA_HAS_GLIBC)
  if(NOT KAFKA_HAS_GLIBC)
    target_link_options(${target} PRIVATE -static ${KAFKA_DROP_UNUSED} -s)
    return()
  endif()
  include(CheckCXXSourceCompiles)
  include(CheckLinkerFlag)
  # Both options make the file smaller where they work: the second one is for GNU ld.
  set(CMAKE_REQUIRED_LINK_OPTIONS LINKER:--fatal-warnings LINKER:-z,pack-relative-relocs)  # not every linker packs them
  check_cxx_source_compiles("#include <features.h>
    #if !__GLIBC_PREREQ(2, 36)
    #error the loader does not know packed relocations
    #endif
    int main() {}" KAFKA_LOADER_UNPACKS)
  unset(CMAKE_REQUIRED_LINK_OPTIONS)
  set(script "${PROJECT_SOURCE_DIR}/cmake/kafka_static.ld")
  check_linker_flag(CXX "LINKER:-T,${script}" KAFKA_LINKER_DISCARDS)
  target_link_options(${target} PRIVATE -static-libstdc++ -static-libgcc LINKER:--gc-sections -s
    $<$<BOOL:${KAFKA_LOADER_UNPACKS}>:LINKER:-z,pack-relative-relocs>
    $<$<BOOL:${KAFKA_LINKER_DISCARDS}>:LINKER:-T,${script}>)
endfunction()
