# SPDX-License-Identifier: Apache-2.0
# A toolchain file for x86-64 Linux with musl. Programs are fully static and run without an emulator.
set(CMAKE_SYSTEM_NAME Linux)
set(CMAKE_SYSTEM_PROCESSOR x86_64)
set(kafka_target musl)
set(CMAKE_CROSSCOMPILING_EMULATOR env)
include("${CMAKE_CURRENT_LIST_DIR}/zig.cmake")
