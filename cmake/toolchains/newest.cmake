# SPDX-License-Identifier: Apache-2.0
# The latest releases of Boost, OpenSSL, the codecs and CLI11, from conda-forge.
include("${CMAKE_CURRENT_LIST_DIR}/cache.cmake")
set(CMAKE_PREFIX_PATH "${kafka_cache}/newest-libraries" "${kafka_cache}/headers/Catch2")
set(ENV{PKG_CONFIG_LIBDIR} "${kafka_cache}/newest-libraries/lib/pkgconfig")
# The compiler adds its own folder to the search path, for libstdc++. That folder also has older versions of these libraries.
set(CMAKE_BUILD_RPATH "${kafka_cache}/newest-libraries/lib")
# This linker looks for a shared library's own dependencies only below its sysroot. Activating the environment would set the same.
set(CMAKE_EXE_LINKER_FLAGS_INIT "-Wl,-rpath-link,${kafka_cache}/newest-libraries/lib:${kafka_cache}/newest/lib")
