# SPDX-License-Identifier: Apache-2.0
# What `cpack` makes: an archive of everything that is installed and, where dpkg is found, five Debian packages: the shared
# libraries alone, what compiling with them needs, the programs, librdkafka's interface, and what compiling with that needs.

set(CPACK_PACKAGE_NAME asio-kafka)
set(CPACK_PACKAGE_VENDOR asio-kafka)
set(CPACK_PACKAGE_CONTACT asio-kafka)
string(TOLOWER "${CMAKE_SYSTEM_NAME}-${CMAKE_SYSTEM_PROCESSOR}" system)
set(CPACK_PACKAGE_FILE_NAME "asio-kafka-${PROJECT_VERSION}-${system}")
set(CPACK_PACKAGE_DIRECTORY "${PROJECT_BINARY_DIR}/packages")
set(CPACK_RESOURCE_FILE_LICENSE "${PROJECT_SOURCE_DIR}/LICENSE")
set(CPACK_STRIP_FILES ON)
set(CPACK_VERBATIM_VARIABLES ON)
find_program(DPKG_DEB dpkg-deb)
mark_as_advanced(DPKG_DEB)
set(CPACK_GENERATOR TGZ)
if(DPKG_DEB AND KAFKA_LINUX)
  list(APPEND CPACK_GENERATOR DEB)
endif()

set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_COMPONENTS_GROUPING ONE_PER_GROUP)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_CONTROL_STRICT_PERMISSION ON)
set(CPACK_DEBIAN_PACKAGE_GENERATE_SHLIBS ON)
set(CPACK_COMPONENTS_ALL "")
set(CPACK_PROJECT_CONFIG_FILE "${CMAKE_CURRENT_LIST_DIR}/kafka_debian_contact.cmake")
set(CPACK_PRE_BUILD_SCRIPTS "${CMAKE_CURRENT_LIST_DIR}/kafka_debian_documents.cmake")
file(CONFIGURE OUTPUT "${PROJECT_BINARY_DIR}/package/copyright" CONTENT
  "asio-kafka is licensed under the Apache License, Version 2.0.\nDebian has its text in /usr/share/common-licenses/Apache-2.0.\n")

# debian_package(GROUP NAME SECTION DESCRIPTION COMPONENT...)
function(debian_package group name section description)
  # Debian wants the licence in each package, in a folder of the package's name.
  install(FILES "${PROJECT_BINARY_DIR}/package/copyright" DESTINATION "${CMAKE_INSTALL_DATAROOTDIR}/doc/${name}"
    COMPONENT asio_kafka_debian_${group} EXCLUDE_FROM_ALL)
  set(components ${CPACK_COMPONENTS_ALL} asio_kafka_debian_${group} ${ARGN})
  set(CPACK_COMPONENTS_ALL ${components} PARENT_SCOPE)
  foreach(component IN ITEMS asio_kafka_debian_${group} ${ARGN})
    string(TOUPPER ${component} component)
    set(CPACK_COMPONENT_${component}_GROUP ${group} PARENT_SCOPE)
  endforeach()
  string(TOUPPER ${group} upper)
  set(CPACK_DEBIAN_${upper}_PACKAGE_NAME ${name} PARENT_SCOPE)
  set(CPACK_DEBIAN_${upper}_PACKAGE_SECTION ${section} PARENT_SCOPE)
  set(CPACK_DEBIAN_${upper}_DESCRIPTION "${description}" PARENT_SCOPE)
endfunction()

set(development asio_kafka_development)
if(NOT BUILD_SHARED_LIBS)
  list(APPEND development asio_kafka_static)
endif()
if(shared_libraries)
  # Debian keeps the libraries apart from the links and the CMake file that only a compilation needs, so that two versions
  # can be installed side by side. The component asio_kafka_shared has both.
  set(runtime_package "libasio-kafka${PROJECT_VERSION_MAJOR}.${PROJECT_VERSION_MINOR}")
  install(TARGETS ${shared_libraries} LIBRARY DESTINATION "${CMAKE_INSTALL_LIBDIR}" NAMELINK_SKIP
    COMPONENT asio_kafka_debian_runtime EXCLUDE_FROM_ALL)
  install(TARGETS ${shared_libraries} LIBRARY DESTINATION "${CMAKE_INSTALL_LIBDIR}" NAMELINK_ONLY
    COMPONENT asio_kafka_debian_development EXCLUDE_FROM_ALL)
  install(EXPORT asio_kafka_shared NAMESPACE asio_kafka:: FILE asio_kafka-shared.cmake
    DESTINATION "${package_folder}" COMPONENT asio_kafka_debian_development EXCLUDE_FROM_ALL)
  debian_package(runtime ${runtime_package} libs "This package contains the shared libraries.")
  file(CONFIGURE OUTPUT "${PROJECT_BINARY_DIR}/package/triggers" CONTENT "activate-noawait ldconfig\n")
  set(CPACK_DEBIAN_RUNTIME_PACKAGE_CONTROL_EXTRA "${PROJECT_BINARY_DIR}/package/triggers")
  list(PREPEND KAFKA_DEBIAN_PACKAGES "${runtime_package} (= ${PROJECT_VERSION})")
endif()
debian_package(development libasio-kafka-dev libdevel
  "This package contains what programs are compiled with: headers, libraries,\nand files for CMake and pkg-config."
  ${development})
list(JOIN KAFKA_DEBIAN_PACKAGES ", " CPACK_DEBIAN_DEVELOPMENT_PACKAGE_DEPENDS)
if(TARGET kafka-cli OR TARGET kafka-bench)
  debian_package(programs asio-kafka-tools utils "This package contains the programs." asio_kafka_programs)
  # The programs contain code of these libraries.
  foreach(library IN ITEMS cli11 yaml-cpp)
    install(FILES "/usr/share/doc/lib${library}-dev/copyright" DESTINATION "${CMAKE_INSTALL_DATAROOTDIR}/doc/asio-kafka-tools"
      RENAME copyright.${library} COMPONENT asio_kafka_debian_programs EXCLUDE_FROM_ALL OPTIONAL)
  endforeach()
  if(BUILD_SHARED_LIBS)  # only then the programs need the libraries
    list(APPEND CPACK_DEBIAN_PACKAGE_SHLIBDEPS_PRIVATE_DIRS "${PROJECT_BINARY_DIR}/src")
    set(CPACK_DEBIAN_PROGRAMS_PACKAGE_DEPENDS "${runtime_package} (= ${PROJECT_VERSION})")
  endif()
endif()
if(TARGET asio_kafka_rdkafka)
  debian_package(rdkafka asio-kafka-rdkafka libs
    "This package lets programs that were written for librdkafka run on\nasio-kafka: start them with asio-kafka-run." asio_kafka_rdkafka)
  debian_package(rdkafka_development asio-kafka-rdkafka-dev libdevel
    "This package lets projects that were written for librdkafka build against\nasio-kafka." asio_kafka_rdkafka_development)
  list(FILTER KAFKA_DEBIAN_PACKAGES EXCLUDE REGEX "^lib(asio-kafka|boost)")
  list(PREPEND KAFKA_DEBIAN_PACKAGES "asio-kafka-rdkafka (= ${PROJECT_VERSION})")
  list(JOIN KAFKA_DEBIAN_PACKAGES ", " CPACK_DEBIAN_RDKAFKA_DEVELOPMENT_PACKAGE_DEPENDS)
endif()
include(CPack)
