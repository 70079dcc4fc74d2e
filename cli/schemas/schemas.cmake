# SPDX-License-Identifier: Apache-2.0
# Schema files, and the codecs that src/schemas lacks: Protobuf needs a library, which only kafka-cli links.
set(KAFKA_WITH_PROTOBUF AUTO CACHE STRING "Protobuf in kafka-cli: ON (required), OFF, or AUTO (when found)")
set_property(CACHE KAFKA_WITH_PROTOBUF PROPERTY STRINGS AUTO ON OFF)

kafka_sources(kafka_cli_parts GROUP schemas schemas/payload_codec.cpp schemas/schema_files.cpp)
kafka_sources(kafka_cli_parts GROUP cpp_headers
  schemas/cpp/defaults.cpp schemas/cpp/definitions.cpp schemas/cpp/header.cpp schemas/cpp/reserved_names.cpp schemas/cpp/source_text.cpp)

set(KAFKA_HAVE_PROTOBUF OFF)
set(why "KAFKA_WITH_PROTOBUF=${KAFKA_WITH_PROTOBUF}")
if(KAFKA_WITH_PROTOBUF STREQUAL "AUTO" OR KAFKA_WITH_PROTOBUF)
  # From version 22, only Protobuf's own package file knows all the libraries that it needs. Debian 12 has no such file.
  set(Protobuf_USE_STATIC_LIBS ${KAFKA_STATIC})
  find_package(Protobuf CONFIG QUIET)
  if(NOT Protobuf_FOUND)
    find_package(Protobuf 3.21 MODULE QUIET)
  endif()
  set(why "not found: install libprotobuf-dev and libprotoc-dev")
  if(Protobuf_FOUND)
    get_target_property(kind protobuf::libprotobuf TYPE)
  endif()
  if(Protobuf_FOUND AND KAFKA_STATIC AND kind STREQUAL "SHARED_LIBRARY")
    set(why "is a shared library, but KAFKA_STATIC needs a static one")
  elseif(Protobuf_FOUND)
    # Debian has the parser's header in another package, and its library does not link with libc++.
    include(CheckCXXSourceCompiles)
    set(CMAKE_REQUIRED_LIBRARIES protobuf::libprotobuf)
    set(CMAKE_REQUIRED_QUIET ON)
    check_cxx_source_compiles("#include <google/protobuf/compiler/parser.h>
      int main() { return google::protobuf::DescriptorPool().FindFileByName(std::string()) != nullptr; }" KAFKA_PROTOBUF_LINKS)
    unset(CMAKE_REQUIRED_LIBRARIES)
    if(KAFKA_PROTOBUF_LINKS)
      set(KAFKA_HAVE_PROTOBUF ON)
    else()
      set(why "lacks the parser's header (libprotoc-dev), or is for another standard library")
      unset(KAFKA_PROTOBUF_LINKS CACHE)  # check again after it was installed
    endif()
  endif()
  if(NOT KAFKA_HAVE_PROTOBUF AND NOT KAFKA_WITH_PROTOBUF STREQUAL "AUTO")
    message(FATAL_ERROR "asio-kafka: Protobuf ${why}, or configure with -DKAFKA_WITH_PROTOBUF=OFF")
  endif()
endif()
set(KAFKA_HAVE_PROTOBUF ${KAFKA_HAVE_PROTOBUF} PARENT_SCOPE)

if(KAFKA_HAVE_PROTOBUF)
  message(STATUS "asio-kafka: Protobuf in kafka-cli on (${Protobuf_VERSION})")
  kafka_check_static(PROTOBUF Protobuf libprotobuf-dev protobuf::libprotobuf)
  kafka_sources(kafka_cli_parts GROUP protobuf
    schemas/protobuf_checks.cpp schemas/protobuf_codec.cpp schemas/protobuf_files.cpp schemas/protobuf_json.cpp
    schemas/protobuf_known_types.cpp schemas/protobuf_names.cpp schemas/protobuf_nesting.cpp)
  target_link_libraries(kafka_cli_parts PRIVATE protobuf::libprotobuf)
else()
  message(STATUS "asio-kafka: Protobuf in kafka-cli off (${why})")
  kafka_sources(kafka_cli_parts GROUP schemas schemas/protobuf_off.cpp)
endif()
