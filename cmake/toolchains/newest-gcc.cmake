# SPDX-License-Identifier: Apache-2.0
# A toolchain file for the latest g++, from conda-forge.
include("${CMAKE_CURRENT_LIST_DIR}/newest.cmake")
set(CMAKE_CXX_COMPILER "${kafka_cache}/newest/bin/x86_64-conda-linux-gnu-g++")
