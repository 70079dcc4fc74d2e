# SPDX-License-Identifier: Apache-2.0
# Shared by the cross builds: they find programs on this machine, and everything else below the target's folders only.
include("${CMAKE_CURRENT_LIST_DIR}/cache.cmake")
set(kafka_headers "${kafka_cache}/headers/boost" "${kafka_cache}/headers/CLI11" "${kafka_cache}/headers/Catch2")

set(CMAKE_FIND_ROOT_PATH_MODE_PROGRAM NEVER)
set(CMAKE_FIND_ROOT_PATH_MODE_LIBRARY ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_INCLUDE ONLY)
set(CMAKE_FIND_ROOT_PATH_MODE_PACKAGE ONLY)
