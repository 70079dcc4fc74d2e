# SPDX-License-Identifier: Apache-2.0
# yaml-cpp, with which kafka-bench and `kafka-cli apply` read files. The target kafka_yaml always exists: it defines KAFKA_BENCH_YAML
# as 1 and links the library, or defines it as 0. KAFKA_HAVE_YAML says which, in all directories.
include_guard(GLOBAL)
set(KAFKA_WITH_YAML AUTO CACHE STRING "YAML in kafka-cli and kafka-bench (yaml-cpp): ON (required), OFF, or AUTO (when found)")
set_property(CACHE KAFKA_WITH_YAML PROPERTY STRINGS AUTO ON OFF)

# Sets `result` to the name of a target for the library, or to nothing.
function(kafka_find_yaml result)
  set(${result} "" PARENT_SCOPE)
  if(NOT TARGET yaml-cpp::yaml-cpp AND NOT TARGET yaml-cpp)  # an including project may have its own
    find_package(yaml-cpp CONFIG QUIET)
  endif()
  foreach(target IN ITEMS yaml-cpp::yaml-cpp yaml-cpp)  # version 0.7 has only the second
    if(TARGET ${target})
      get_target_property(kind ${target} TYPE)
      if(NOT (KAFKA_STATIC AND kind STREQUAL "SHARED_LIBRARY"))
        set(${result} ${target} PARENT_SCOPE)
        return()
      endif()
    endif()
  endforeach()
  if(NOT KAFKA_STATIC)
    return()
  endif()
  # Debian has a static library, but its package file names only the shared one.
  find_library(yaml_archive libyaml-cpp.a NO_CACHE)
  find_path(yaml_headers yaml-cpp/yaml.h NO_CACHE)
  if(yaml_archive AND yaml_headers)
    add_library(kafka_yaml_archive STATIC IMPORTED GLOBAL)
    set_target_properties(kafka_yaml_archive PROPERTIES IMPORTED_LOCATION "${yaml_archive}"
      INTERFACE_INCLUDE_DIRECTORIES "${yaml_headers}" INTERFACE_COMPILE_DEFINITIONS YAML_CPP_STATIC_DEFINE)
    set(${result} kafka_yaml_archive PARENT_SCOPE)
  endif()
endfunction()

set(KAFKA_HAVE_YAML OFF)
set(why "KAFKA_WITH_YAML=${KAFKA_WITH_YAML}")
if(KAFKA_WITH_YAML STREQUAL "AUTO" OR KAFKA_WITH_YAML)
  kafka_find_yaml(yaml_library)
  set(why "yaml-cpp not found: install libyaml-cpp-dev")
  if(KAFKA_STATIC)
    set(why "no static yaml-cpp found: install libyaml-cpp-dev")
  endif()
  if(yaml_library)
    get_target_property(yaml_is_imported ${yaml_library} IMPORTED)
  endif()
  if(yaml_library AND NOT yaml_is_imported)
    set(KAFKA_HAVE_YAML ON)  # it is not built yet, so no check can link it
  elseif(yaml_library)
    # Debian's library does not link with libc++.
    include(CheckCXXSourceCompiles)
    set(CMAKE_REQUIRED_LIBRARIES ${yaml_library})
    set(CMAKE_REQUIRED_QUIET ON)
    check_cxx_source_compiles("#include <yaml-cpp/yaml.h>
      int main() { return YAML::Load(std::string()).IsMap(); }" KAFKA_YAML_LINKS)
    unset(CMAKE_REQUIRED_LIBRARIES)
    if(KAFKA_YAML_LINKS)
      set(KAFKA_HAVE_YAML ON)
    else()
      set(why "yaml-cpp is for another system or standard library")
      unset(KAFKA_YAML_LINKS CACHE)  # check again after another was installed
    endif()
  endif()
  if(NOT KAFKA_HAVE_YAML AND NOT KAFKA_WITH_YAML STREQUAL "AUTO")
    message(FATAL_ERROR "asio-kafka: ${why}, or configure with -DKAFKA_WITH_YAML=OFF")
  endif()
endif()

set(KAFKA_HAVE_YAML ${KAFKA_HAVE_YAML} CACHE INTERNAL "")
add_library(kafka_yaml INTERFACE)
target_compile_definitions(kafka_yaml INTERFACE KAFKA_BENCH_YAML=$<BOOL:${KAFKA_HAVE_YAML}>)
if(KAFKA_HAVE_YAML)
  message(STATUS "asio-kafka: YAML in kafka-cli and kafka-bench on (yaml-cpp)")
  target_link_libraries(kafka_yaml INTERFACE ${yaml_library})
else()
  message(STATUS "asio-kafka: YAML in kafka-cli and kafka-bench off (${why})")
endif()
