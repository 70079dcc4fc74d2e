# SPDX-License-Identifier: Apache-2.0
# The component asio_kafka_rdkafka_development. It makes the folder of librdkafka.so.1 a prefix with the layout of librdkafka's own
# installation. No build looks there unless it is told to.
include(CMakePackageConfigHelpers)
set(CMAKE_INSTALL_DEFAULT_COMPONENT_NAME asio_kafka_rdkafka_development)
set(prefix "${CMAKE_INSTALL_LIBDIR}/asio-kafka")
set(lib "${CMAKE_CURRENT_BINARY_DIR}/lib")  # what is installed beside the archives
file(MAKE_DIRECTORY "${lib}")

set(shared_library librdkafka.so.1)
if(APPLE)
  set(shared_library librdkafka.1.dylib)
endif()
kafka_write_wrapper_script("${lib}")
file(CREATE_LINK ../${shared_library} "${lib}/${shared_library}" SYMBOLIC)
file(CREATE_LINK ${shared_library} "${lib}/librdkafka${CMAKE_SHARED_LIBRARY_SUFFIX}" SYMBOLIC)
# Names for -l, which would prefer the shared library. With a path instead, CMake's pkg_check_modules would link in the wrong order.
foreach(name IN ITEMS rdkafka rdkafka++)
  file(CREATE_LINK lib${name}.a "${lib}/lib${name}-static.a" SYMBOLIC)
endforeach()

# write_pc_file(FILE [REQUIRES ...] [LIBS ...] [PRIVATE_REQUIRES ...] [PRIVATE_LIBS ...]): FILE is relative to lib/pkgconfig.
function(write_pc_file file)
  set(fields REQUIRES LIBS PRIVATE_REQUIRES PRIVATE_LIBS)
  cmake_parse_arguments(PARSE_ARGV 1 pc "" "" "${fields}")
  foreach(field IN LISTS fields)
    list(JOIN pc_${field} " " pc_${field})
  endforeach()
  cmake_path(GET file STEM pc_name)
  string(REGEX REPLACE "[^/]+" ".." pc_prefix "pkgconfig/${file}")
  configure_file(package.pc.in "${lib}/pkgconfig/${file}" @ONLY)
endfunction()
set(system_libraries ${KAFKA_SYSTEM_LIBRARIES} ${cxx_runtime})
list(TRANSFORM system_libraries PREPEND -l REGEX "^[^/]")
list(APPEND system_libraries -pthread)
# Without the search path, the program would load the system's librdkafka.
write_pc_file(rdkafka.pc LIBS "-Wl,-rpath,\${libdir}" -lrdkafka
  PRIVATE_REQUIRES ${KAFKA_PC_REQUIRES} PRIVATE_LIBS ${system_libraries} ${KAFKA_PC_DROP_UNUSED})
write_pc_file(rdkafka++.pc LIBS -lrdkafka++ REQUIRES rdkafka)
write_pc_file(rdkafka-static.pc LIBS -lrdkafka-static ${system_libraries} ${KAFKA_PC_DROP_UNUSED} REQUIRES ${KAFKA_PC_REQUIRES})
write_pc_file(rdkafka++-static.pc LIBS -lrdkafka++-static REQUIRES rdkafka-static)
# For the bindings of Go and Rust, which ask only for this name. Go rejects the option that drops unused code.
write_pc_file(static/rdkafka.pc LIBS -lrdkafka-static ${system_libraries} REQUIRES ${KAFKA_PC_REQUIRES})

configure_file(RdKafkaConfig.cmake.in "${lib}/cmake/RdKafka/RdKafkaConfig.cmake" @ONLY)
write_basic_package_version_file("${lib}/cmake/RdKafka/RdKafkaConfigVersion.cmake"
  VERSION ${rdkafka_version} COMPATIBILITY AnyNewerVersion)

install(DIRECTORY "${lib}" DESTINATION "${prefix}")
install(DIRECTORY "${PROJECT_SOURCE_DIR}/cmake/find" DESTINATION "${prefix}/lib/cmake/RdKafka")
install(DIRECTORY ../librdkafka DESTINATION "${prefix}/include")
install(TARGETS asio_kafka_rdkafka_static asio_kafka_rdkafka_cpp ARCHIVE DESTINATION "${prefix}/lib")
