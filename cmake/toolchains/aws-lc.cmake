# SPDX-License-Identifier: Apache-2.0
# A toolchain file for the static libraries of AWS-LC, in place of OpenSSL.
set(kafka_tls_library aws-lc)
include("${CMAKE_CURRENT_LIST_DIR}/other_tls.cmake")
