# SPDX-License-Identifier: Apache-2.0
# A toolchain file for the latest clang, from conda-forge.
include("${CMAKE_CURRENT_LIST_DIR}/newest.cmake")
set(CMAKE_CXX_COMPILER "${kafka_cache}/newest/bin/clang++")
# Its configuration file would put the headers of CMake's OpenSSL 3 before all others, so the rest of that file is repeated here.
set(CMAKE_CXX_FLAGS_INIT "--no-default-config --sysroot=${kafka_cache}/newest/x86_64-conda-linux-gnu/sysroot")
foreach(kind IN ITEMS EXE SHARED MODULE)
  string(APPEND CMAKE_${kind}_LINKER_FLAGS_INIT " -L${kafka_cache}/newest/lib -Wl,-rpath,${kafka_cache}/newest/lib")
endforeach()
