# SPDX-License-Identifier: Apache-2.0
# A toolchain file for x86-64 FreeBSD. Programs are linked, but cannot be run.
set(CMAKE_SYSTEM_NAME FreeBSD)
set(CMAKE_SYSTEM_PROCESSOR amd64)
set(kafka_target freebsd)
include("${CMAKE_CURRENT_LIST_DIR}/zig.cmake")
