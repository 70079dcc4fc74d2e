# SPDX-License-Identifier: Apache-2.0
# A toolchain file for big-endian Linux. Programs run in qemu-user.
set(CMAKE_SYSTEM_PROCESSOR s390x)
set(kafka_target s390x)
include("${CMAKE_CURRENT_LIST_DIR}/debian.cmake")
