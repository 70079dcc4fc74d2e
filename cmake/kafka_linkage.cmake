# SPDX-License-Identifier: Apache-2.0
# Whether the libraries are static or shared. In a subproject, BUILD_SHARED_LIBS belongs to the including project.

if(PROJECT_IS_TOP_LEVEL)
  option(BUILD_SHARED_LIBS "Build the libraries shared instead of static" OFF)
  return()
endif()

function(kafka_note_later_shared_libs)
  set(KAFKA_LATER_SHARED_LIBS "$CACHE{BUILD_SHARED_LIBS}" CACHE INTERNAL "BUILD_SHARED_LIBS was turned on after asio-kafka was added")
  if(KAFKA_LATER_SHARED_LIBS)
    message(STATUS "asio-kafka: static libraries (for shared ones, set BUILD_SHARED_LIBS before adding it, in a new build directory)")
    # The project's shared libraries may link our archives.
    get_directory_property(parts DIRECTORY "${asio_kafka_SOURCE_DIR}" DEFINITION KAFKA_PARTS)
    set_target_properties(${parts} PROPERTIES POSITION_INDEPENDENT_CODE ON)
  endif()
endfunction()

# An option that the project declares after adding us is in the cache from the second run of CMake on. Following it then would replace
# the static libraries of the first run with shared ones, which the project may not install.
if(NOT DEFINED BUILD_SHARED_LIBS OR KAFKA_LATER_SHARED_LIBS)
  set(BUILD_SHARED_LIBS OFF)
  cmake_language(DEFER DIRECTORY "${CMAKE_SOURCE_DIR}" CALL kafka_note_later_shared_libs)
endif()
