# SPDX-License-Identifier: Apache-2.0
# Codecs that the including project provides. Linking the system's too would put two versions of the same symbols into a program.

# kafka_host_library(RESULT USUAL OTHER...): the first of these libraries that the project builds, or "". The others are listed with the
# static one first. They count only if the target with the usual name does not exist, because that one is the project's choice.
function(kafka_host_library result usual)
  set(names ${ARGN})
  if(TARGET ${usual})
    set(names ${usual})
  elseif(BUILD_SHARED_LIBS)
    list(REVERSE names)
  endif()
  set(${result} "" PARENT_SCOPE)
  foreach(name IN LISTS names)
    kafka_built_target(${name} built)
    if(built)
      get_target_property(type ${name} TYPE)
      if(type MATCHES "^(STATIC|SHARED|INTERFACE)_LIBRARY$")  # a program or an ExternalProject may have the same name
        get_target_property(unaliased ${name} NAME)
        set(${result} ${unaliased} PARENT_SCOPE)
        return()
      endif()
    endif()
  endforeach()
endfunction()

# kafka_use_host_library(TARGET): supplies what the codecs' own CMake files leave out.
function(kafka_use_host_library target)
  # Older versions of zlib and zstd do not tell their users where the headers are.
  get_target_property(exported ${target} INTERFACE_INCLUDE_DIRECTORIES)
  if(NOT exported)
    target_include_directories(asio_kafka_internal INTERFACE $<TARGET_PROPERTY:${target},INCLUDE_DIRECTORIES>)
  endif()
  # Our libraries may end up in a shared object, and take the codec with them.
  get_target_property(type ${target} TYPE)
  get_property(chosen TARGET ${target} PROPERTY POSITION_INDEPENDENT_CODE SET)
  if(type STREQUAL "STATIC_LIBRARY" AND NOT chosen)
    set_target_properties(${target} PROPERTIES POSITION_INDEPENDENT_CODE ON)
  endif()
endfunction()
