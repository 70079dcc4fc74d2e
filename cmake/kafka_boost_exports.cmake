# SPDX-License-Identifier: Apache-2.0
# kafka_hide_boost(TARGET): a shared library of ours exports of Boost only what kafka_boost.map.in lists. ELF only.
include(CheckCXXSourceCompiles)

function(kafka_hide_boost target)
  set(CMAKE_CXX_STANDARD 20)
  set(CMAKE_TRY_COMPILE_TARGET_TYPE STATIC_LIBRARY)
  set(CMAKE_REQUIRED_QUIET ON)
  get_target_property(CMAKE_REQUIRED_INCLUDES ${KAFKA_BOOST_TARGET} INTERFACE_INCLUDE_DIRECTORIES)
  if(NOT CMAKE_REQUIRED_INCLUDES)
    set(CMAKE_REQUIRED_INCLUDES "")
  endif()
  get_directory_property(CMAKE_REQUIRED_DEFINITIONS COMPILE_DEFINITIONS)
  list(FILTER CMAKE_REQUIRED_DEFINITIONS INCLUDE REGEX "^BOOST_")
  list(TRANSFORM CMAKE_REQUIRED_DEFINITIONS PREPEND -D)
  check_cxx_source_compiles("#include <boost/asio/detail/config.hpp>
    #ifndef BOOST_ASIO_HAS_THREAD_KEYWORD_EXTENSION
    #error
    #endif" KAFKA_ASIO_HAS_THREAD_KEYWORD)

  # Without the keyword, these objects hold the keys of the thread-local state. With it they are empty, and initializing them would
  # keep an application without the keyword from creating its keys.
  set(thread_keys "")
  if(NOT KAFKA_ASIO_HAS_THREAD_KEYWORD)
    set(thread_keys "_ZN5boost4asio*6detail10call_stackI*4top_E; _ZGVN5boost4asio*6detail10call_stackI*4top_E;")
  endif()
  set(script "${PROJECT_BINARY_DIR}/kafka_boost.map")
  configure_file("${CMAKE_CURRENT_FUNCTION_LIST_DIR}/kafka_boost.map.in" "${script}" @ONLY)
  target_link_options(${target} PRIVATE "LINKER:--version-script=${script}")
  set_property(TARGET ${target} APPEND PROPERTY LINK_DEPENDS "${script}")
endfunction()
