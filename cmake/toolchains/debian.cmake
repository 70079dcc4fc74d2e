# SPDX-License-Identifier: Apache-2.0
# Debian's cross compiler for CMAKE_SYSTEM_PROCESSOR, the libraries unpacked for kafka_target, and qemu-user.
include("${CMAKE_CURRENT_LIST_DIR}/cross.cmake")
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_CXX_COMPILER ${CMAKE_SYSTEM_PROCESSOR}-linux-gnu-g++)
set(CMAKE_SYSROOT "${kafka_cache}/${kafka_target}")
set(CMAKE_CROSSCOMPILING_EMULATOR qemu-${CMAKE_SYSTEM_PROCESSOR} -L "${CMAKE_SYSROOT}")
