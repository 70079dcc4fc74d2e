# SPDX-License-Identifier: Apache-2.0
# KAFKA_PROVIDE_RDKAFKA: librdkafka's targets, for a project that includes this one. They are imported, so that the project can
# export its own targets that link them. LINK_ONLY keeps C++20 and our other headers out of its compilations.
foreach(name IN ITEMS RdKafka::rdkafka RdKafka::rdkafka++ rdkafka rdkafka++)
  if(TARGET ${name})
    message(FATAL_ERROR "asio-kafka: KAFKA_PROVIDE_RDKAFKA defines the target ${name}, but it exists: add asio-kafka before anything "
                        "that looks for librdkafka")
  endif()
endforeach()

# librdkafka's own subproject offers <rdkafka.h>, and its installation <librdkafka/rdkafka.h>.
set(headers "${CMAKE_CURRENT_BINARY_DIR}/include")
file(MAKE_DIRECTORY "${headers}")
file(CREATE_LINK "${CMAKE_CURRENT_SOURCE_DIR}/librdkafka" "${headers}/librdkafka" SYMBOLIC)

add_library(RdKafka::rdkafka INTERFACE IMPORTED GLOBAL)
target_include_directories(RdKafka::rdkafka INTERFACE "${headers}" "${headers}/librdkafka")
if(RDKAFKA_BUILD_STATIC)
  target_link_libraries(RdKafka::rdkafka INTERFACE $<LINK_ONLY:asio_kafka_rdkafka_static>)
  # CMake adds these itself only in directories that have enabled C++.
  target_link_libraries(asio_kafka_rdkafka_static INTERFACE "$<$<NOT:$<LINK_LANGUAGE:CXX>>:${cxx_runtime}>")
else()
  target_link_libraries(RdKafka::rdkafka INTERFACE $<LINK_ONLY:asio_kafka_rdkafka>)
endif()

add_library(RdKafka::rdkafka++ INTERFACE IMPORTED GLOBAL)
target_link_libraries(RdKafka::rdkafka++ INTERFACE $<LINK_ONLY:asio_kafka_rdkafka_cpp> RdKafka::rdkafka)
target_link_libraries(asio_kafka_rdkafka_cpp INTERFACE RdKafka::rdkafka)  # for the order of the archives

add_library(rdkafka ALIAS RdKafka::rdkafka)
add_library(rdkafka++ ALIAS RdKafka::rdkafka++)

# Other subprojects that call find_package(RdKafka) get these targets too, and no second library.
include(CMakePackageConfigHelpers)
set(redirects "${CMAKE_FIND_PACKAGE_REDIRECTS_DIR}")
if(CMAKE_VERSION VERSION_LESS 3.24)  # it has no such folder
  set(redirects "${CMAKE_CURRENT_BINARY_DIR}/redirects")
  foreach(name IN ITEMS RdKafka rdkafka)
    set(${name}_DIR "${redirects}" CACHE PATH "Provided by asio-kafka" FORCE)
  endforeach()
endif()
file(CONFIGURE OUTPUT "${redirects}/rdkafka-config.cmake" CONTENT "# asio-kafka has defined the targets.\n")
write_basic_package_version_file("${redirects}/rdkafka-config-version.cmake"
  VERSION ${rdkafka_version} COMPATIBILITY AnyNewerVersion)
