# SPDX-License-Identifier: Apache-2.0
# Runs at the end of an installation on macOS. The compiler finds libraries in /usr/local/lib by itself, but the loader does not find
# one whose name begins with @rpath unless the program has a search path. So there, the libraries are named by their paths. Anywhere
# else they keep @rpath, so that they can be moved.
cmake_path(ABSOLUTE_PATH library_folder BASE_DIRECTORY "${CMAKE_INSTALL_PREFIX}" NORMALIZE)
if(library_folder STREQUAL "/usr/local/lib")
  foreach(library IN LISTS library_names)
    execute_process(COMMAND "${install_name_tool}" -id "${library_folder}/${library}" "$ENV{DESTDIR}${library_folder}/${library}"
      COMMAND_ERROR_IS_FATAL ANY)
  endforeach()
endif()
