# SPDX-License-Identifier: Apache-2.0
# A user's project, three ways: HOW is find_package, FetchContent (ASIO_KAFKA: a folder) or git (ASIO_KAFKA: a repository).
# With ALONE it links only that target. With OWN_BOOST it finds Boost first. own_asio.cpp belongs to ../own_asio.
cmake_minimum_required(VERSION 3.25)
project(program LANGUAGES CXX)

if(OWN_BOOST)
  find_package(Boost REQUIRED)
endif()
if(HOW STREQUAL "find_package")
  # What was written for version 0.1 compiles with every later one; what was written for a later version may not.
  find_package(asio_kafka 0.1 REQUIRED COMPONENTS ${KIND})
  # As the releases have documented it.
  foreach(release IN ITEMS "" 0.2 0.3 0.4 0.5 0.6)
    find_package(asio_kafka ${release} REQUIRED COMPONENTS ${KIND})
  endforeach()
  add_library(plugin MODULE EXCLUDE_FROM_ALL program.cpp)  # ../check reads its commands
  set_target_properties(plugin PROPERTIES CXX_VISIBILITY_PRESET hidden)
  target_link_libraries(plugin PRIVATE asio_kafka::producer)
  set(installed ${asio_kafka_VERSION})
  math(EXPR later "${asio_kafka_VERSION_MINOR} + 1")
  set(later ${asio_kafka_VERSION_MAJOR}.${later})
  find_package(asio_kafka ${later} QUIET COMPONENTS ${KIND})
  if(asio_kafka_FOUND)
    message(FATAL_ERROR "Version ${installed} was accepted where ${later} is needed")
  endif()
  find_package(asio_kafka ${installed} REQUIRED COMPONENTS ${KIND})
elseif(HOW STREQUAL "git")
  include(FetchContent)
  FetchContent_Declare(asio_kafka GIT_REPOSITORY "${ASIO_KAFKA}" GIT_TAG "${TAG}")
  FetchContent_MakeAvailable(asio_kafka)
else()
  include(FetchContent)
  FetchContent_Declare(asio_kafka SOURCE_DIR "${ASIO_KAFKA}")
  FetchContent_MakeAvailable(asio_kafka)
endif()

if(OWN_BOOST AND NOT Boost_FOUND)
  message(FATAL_ERROR "The project's Boost was forgotten")
endif()

add_executable(program program.cpp)
if(ALONE)
  target_link_libraries(program PRIVATE asio_kafka::${ALONE})
  return()
endif()
target_link_libraries(program PRIVATE asio_kafka::producer asio_kafka::minimal asio_kafka::client asio_kafka::fake asio_kafka::registry)
