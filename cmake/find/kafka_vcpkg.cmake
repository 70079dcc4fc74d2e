# SPDX-License-Identifier: Apache-2.0
# kafka_return_if_vcpkg_has(PACKAGE TARGET [OTHER_NAME...]): ends a find module if vcpkg has the package. Its own CMake files know
# the debug and the release library, which MSVC cannot mix. If they lack TARGET, it is defined from the first other name that exists.
macro(kafka_return_if_vcpkg_has package target)
  if(VCPKG_TOOLCHAIN)
    find_package(${package} CONFIG QUIET)
    foreach(kafka_other_name IN ITEMS ${ARGN})
      if(${package}_FOUND AND TARGET ${kafka_other_name} AND NOT TARGET ${target})
        add_library(${target} INTERFACE IMPORTED)
        set_target_properties(${target} PROPERTIES INTERFACE_LINK_LIBRARIES ${kafka_other_name})
      endif()
    endforeach()
    if(${package}_FOUND AND TARGET ${target})
      return()
    endif()
  endif()
endmacro()
