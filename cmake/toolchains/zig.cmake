# SPDX-License-Identifier: Apache-2.0
# zig's clang, C library and libc++ for kafka_target.
include("${CMAKE_CURRENT_LIST_DIR}/cross.cmake")
set(CMAKE_C_COMPILER "${kafka_cache}/${kafka_target}/bin/clang")
set(CMAKE_CXX_COMPILER "${kafka_cache}/${kafka_target}/bin/clang++")
find_program(CMAKE_AR llvm-ar-19)
find_program(CMAKE_RANLIB llvm-ranlib-19)
if(CMAKE_SYSTEM_NAME STREQUAL "Linux")
  # zig would give each thread 8 MiB of stack. This is musl's own default, as on Alpine.
  set(CMAKE_EXE_LINKER_FLAGS_INIT -Wl,-z,stack-size=131072)
endif()
set(CMAKE_FIND_ROOT_PATH "${kafka_cache}/${kafka_target}" ${kafka_headers})
