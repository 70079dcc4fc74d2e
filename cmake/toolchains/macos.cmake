# SPDX-License-Identifier: Apache-2.0
# clang and lld for macOS 14 on CMAKE_SYSTEM_PROCESSOR, with the substitute for Apple's SDK that scripts/targets/setup assembles.
include("${CMAKE_CURRENT_LIST_DIR}/cross.cmake")
set(kafka_prefix "${kafka_cache}/macos-${CMAKE_SYSTEM_PROCESSOR}")
set(CMAKE_SYSTEM_NAME Darwin)
set(CMAKE_SYSTEM_VERSION 23.0.0)
# CMake enables @rpath only if the machine that it runs on is a Mac.
set(CMAKE_SHARED_LIBRARY_RUNTIME_C_FLAG "-Wl,-rpath,")
set(CMAKE_OSX_SYSROOT "${kafka_cache}/macos-sdk" CACHE PATH "")
set(CMAKE_OSX_DEPLOYMENT_TARGET 14.0 CACHE STRING "")
set(CMAKE_C_COMPILER clang-19)
set(CMAKE_CXX_COMPILER clang++-19)
set(CMAKE_C_COMPILER_TARGET ${CMAKE_SYSTEM_PROCESSOR}-apple-macos14)
set(CMAKE_CXX_COMPILER_TARGET ${CMAKE_C_COMPILER_TARGET})
# clang would prefer the headers of libc++ that are installed next to it.
set(CMAKE_CXX_FLAGS_INIT "-nostdinc++ -isystem ${CMAKE_OSX_SYSROOT}/usr/include/c++/v1")
foreach(kind IN ITEMS EXE SHARED MODULE)
  set(CMAKE_${kind}_LINKER_FLAGS_INIT "-fuse-ld=lld -L${kafka_prefix}/conda/lib")
endforeach()
find_program(CMAKE_AR llvm-ar-19)
find_program(CMAKE_RANLIB llvm-ranlib-19)
find_program(CMAKE_INSTALL_NAME_TOOL llvm-install-name-tool-19)
set(CMAKE_FIND_ROOT_PATH "${kafka_prefix}" "${kafka_prefix}/conda" ${kafka_headers})
