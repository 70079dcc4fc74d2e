# SPDX-License-Identifier: Apache-2.0
# A toolchain file for macOS on arm64. Programs are linked, but cannot be run.
set(CMAKE_SYSTEM_PROCESSOR arm64)
include("${CMAKE_CURRENT_LIST_DIR}/macos.cmake")
