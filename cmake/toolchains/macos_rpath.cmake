# SPDX-License-Identifier: Apache-2.0
# CMake enables @rpath only if it runs on a Mac. This must be set after the toolchain file, because CMake resets it.
set(CMAKE_SHARED_LIBRARY_RUNTIME_C_FLAG "-Wl,-rpath,")
