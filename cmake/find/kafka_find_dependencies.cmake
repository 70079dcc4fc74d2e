# SPDX-License-Identifier: Apache-2.0
include(CMakeFindDependencyMacro)

# kafka_find_dependencies(ZLIB ZLIB::ZLIB OpenSSL OpenSSL::SSL OpenSSL::Crypto ...): for the package file beside this folder. Finds each
# package, unless the project has defined the targets that follow its name. If one is missing, the package file ends.
macro(kafka_find_dependencies)
  set(asio_kafka_module_path "${CMAKE_MODULE_PATH}")
  set(asio_kafka_prefer_config "${CMAKE_FIND_PACKAGE_PREFER_CONFIG}")
  set(CMAKE_FIND_PACKAGE_PREFER_CONFIG OFF)  # packages' own CMake files name their targets differently
  list(APPEND CMAKE_MODULE_PATH "${CMAKE_CURRENT_LIST_DIR}/find")
  set(asio_kafka_pkg_config "$ENV{PKG_CONFIG_LIBDIR}")
  include("${CMAKE_CURRENT_LIST_DIR}/find/kafka_target_packages.cmake")
  foreach(asio_kafka_name IN ITEMS ${ARGN})
    if(NOT asio_kafka_name MATCHES "::")
      set(asio_kafka_package ${asio_kafka_name})
    elseif(NOT TARGET ${asio_kafka_name})
      find_dependency(${asio_kafka_package})
    endif()
  endforeach()
  set(ENV{PKG_CONFIG_LIBDIR} "${asio_kafka_pkg_config}")
  set(CMAKE_MODULE_PATH "${asio_kafka_module_path}")
  set(CMAKE_FIND_PACKAGE_PREFER_CONFIG "${asio_kafka_prefer_config}")
endmacro()
