# SPDX-License-Identifier: Apache-2.0
# A toolchain file for x64 Windows, with Debian's MinGW. Programs run under wine.
include("${CMAKE_CURRENT_LIST_DIR}/cross.cmake")
set(CMAKE_SYSTEM_NAME Windows)
set(CMAKE_SYSTEM_PROCESSOR AMD64)
set(CMAKE_C_COMPILER x86_64-w64-mingw32-gcc-posix)
set(CMAKE_CXX_COMPILER "${kafka_cache}/windows/bin/g++")  # see scripts/targets/mingw_with_llvm
set(CMAKE_RC_COMPILER x86_64-w64-mingw32-windres)
# GNU's ar takes minutes for large unoptimized objects, LLVM's less than a second.
find_program(CMAKE_AR llvm-ar-19)
find_program(CMAKE_RANLIB llvm-ranlib-19)
set(CMAKE_EXE_LINKER_FLAGS_INIT -static)
set(CMAKE_FIND_ROOT_PATH "${kafka_cache}/windows" "${kafka_cache}/windows/conda/Library" ${kafka_headers})
set(CMAKE_CROSSCOMPILING_EMULATOR "${kafka_cache}/windows/bin/run")
