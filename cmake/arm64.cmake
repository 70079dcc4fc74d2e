# SPDX-License-Identifier: Apache-2.0
# A toolchain file: builds for 64-bit ARM with Debian's cross compiler, against the libraries that `scripts/setup --for arm64`
# unpacks, and runs programs in qemu-user.
set(CMAKE_SYSTEM_PROCESSOR aarch64)
set(kafka_target arm64)
include("${CMAKE_CURRENT_LIST_DIR}/toolchains/debian.cmake")

# cpack reads this file again. dpkg-shlibdeps looks there for the packages that ours need.
set(CPACK_PROJECT_CONFIG_FILE "${CMAKE_CURRENT_LIST_FILE}")
set(CPACK_DEBIAN_PACKAGE_ARCHITECTURE arm64)
list(APPEND CPACK_DEBIAN_PACKAGE_SHLIBDEPS_PRIVATE_DIRS
  "${CMAKE_SYSROOT}/lib/aarch64-linux-gnu" "${CMAKE_SYSROOT}/usr/lib/aarch64-linux-gnu")
set(ENV{DEB_HOST_ARCH} arm64)
set(ENV{DPKG_ADMINDIR} "${CMAKE_SYSROOT}/var/lib/dpkg")
