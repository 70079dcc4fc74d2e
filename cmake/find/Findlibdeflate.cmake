# SPDX-License-Identifier: Apache-2.0
# Finds libdeflate, which has no CMake package before 1.15; gives libdeflate::libdeflate, libdeflate_FOUND and libdeflate_VERSION.
include("${CMAKE_CURRENT_LIST_DIR}/kafka_vcpkg.cmake")
kafka_return_if_vcpkg_has(libdeflate libdeflate::libdeflate libdeflate::libdeflate_static libdeflate::libdeflate_shared)

find_package(PkgConfig QUIET)
if(PKG_CONFIG_FOUND)
  pkg_check_modules(PC_libdeflate QUIET libdeflate)
endif()
find_path(libdeflate_INCLUDE_DIR NAMES libdeflate.h HINTS ${PC_libdeflate_INCLUDE_DIRS})
find_library(libdeflate_LIBRARY NAMES deflate HINTS ${PC_libdeflate_LIBRARY_DIRS})
mark_as_advanced(libdeflate_INCLUDE_DIR libdeflate_LIBRARY)
if(libdeflate_INCLUDE_DIR)
  file(STRINGS "${libdeflate_INCLUDE_DIR}/libdeflate.h" libdeflate_VERSION REGEX "^#define LIBDEFLATE_VERSION_STRING")
  string(REGEX MATCH "[0-9][0-9.]*" libdeflate_VERSION "${libdeflate_VERSION}")
endif()

include(FindPackageHandleStandardArgs)
find_package_handle_standard_args(libdeflate REQUIRED_VARS libdeflate_LIBRARY libdeflate_INCLUDE_DIR VERSION_VAR libdeflate_VERSION)
if(libdeflate_FOUND AND NOT TARGET libdeflate::libdeflate)
  add_library(libdeflate::libdeflate UNKNOWN IMPORTED)
  set_target_properties(libdeflate::libdeflate PROPERTIES IMPORTED_LOCATION "${libdeflate_LIBRARY}"
    INTERFACE_INCLUDE_DIRECTORIES "${libdeflate_INCLUDE_DIR}")
endif()
