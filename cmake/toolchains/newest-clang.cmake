# SPDX-License-Identifier: Apache-2.0
# A toolchain file for the latest clang, from conda-forge.
include("${CMAKE_CURRENT_LIST_DIR}/newest.cmake")
set(CMAKE_CXX_COMPILER "${kafka_cache}/newest/bin/clang++")
