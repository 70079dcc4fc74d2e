# SPDX-License-Identifier: Apache-2.0
# Boost that the including project builds with add_subdirectory or FetchContent. There, each library's target has its own headers,
# and Boost::headers has none.

# kafka_built_target(Boost::asio RESULT): whether the target exists and belongs to this build.
function(kafka_built_target name result)
  set(${result} OFF PARENT_SCOPE)
  if(TARGET ${name})
    get_target_property(imported ${name} IMPORTED)
    if(NOT imported)
      set(${result} ON PARENT_SCOPE)
    endif()
  endif()
endfunction()

# kafka_builds_boost(RESULT). An installed Boost may lack Boost::asio, so some projects define that target on top of Boost::headers.
function(kafka_builds_boost result)
  kafka_built_target(Boost::asio built)
  if(built AND NOT TARGET Boost::endian)
    get_target_property(folder Boost::asio SOURCE_DIR)
    if(NOT folder MATCHES "/libs/asio$" AND NOT EXISTS "${folder}/../endian/include")
      set(built OFF)
    endif()
  endif()
  set(${result} ${built} PARENT_SCOPE)
endfunction()

# Sets KAFKA_BOOST_TARGET and KAFKA_BOOST_VERSION.
function(kafka_use_boost_subproject)
  get_target_property(folder Boost::asio SOURCE_DIR)
  get_directory_property(version DIRECTORY "${folder}" DEFINITION Boost_VERSION)
  if(version AND version VERSION_LESS 1.74)
    message(FATAL_ERROR "asio-kafka: needs Boost 1.74 or newer, but the project builds Boost ${version}")
  endif()

  if(TARGET Boost::endian)
    target_link_libraries(asio_kafka_internal INTERFACE Boost::endian)
  elseif(EXISTS "${folder}/../endian/include")  # it needs no library that Asio does not
    target_include_directories(asio_kafka_internal INTERFACE "${folder}/../endian/include")
  else()
    message(FATAL_ERROR "asio-kafka: the project's Boost lacks Boost.Endian: add endian to BOOST_INCLUDE_LIBRARIES")
  endif()
  # Only its headers, because Boost::nowide is a compiled library. The tools include them too.
  if(TARGET Boost::nowide)
    include_directories(SYSTEM $<TARGET_PROPERTY:Boost::nowide,INTERFACE_INCLUDE_DIRECTORIES>)
  elseif(EXISTS "${folder}/../nowide/include")
    include_directories(SYSTEM "${folder}/../nowide/include")
  else()
    message(FATAL_ERROR "asio-kafka: the project's Boost lacks Boost.Nowide: add nowide to BOOST_INCLUDE_LIBRARIES")
  endif()

  set(asio Boost::asio)
  if(TARGET Boost::asio_core)  # without the compiled libraries that other parts of Asio need
    set(asio Boost::asio_core)
  endif()
  set(KAFKA_BOOST_TARGET ${asio} PARENT_SCOPE)
  set(KAFKA_BOOST_VERSION "${version}" PARENT_SCOPE)
  message(STATUS "asio-kafka: Boost ${version}, from the including project")
endfunction()

# For the end of the top-level directory, if an installed Boost was chosen.
function(kafka_warn_of_later_boost)
  kafka_builds_boost(is_subproject)
  if(is_subproject)
    message(WARNING "asio-kafka: compiled with the installed Boost, although the project builds its own: add Boost before asio-kafka")
  endif()
endfunction()
