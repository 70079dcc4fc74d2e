# SPDX-License-Identifier: Apache-2.0
# A toolchain file for the oldest g++, Boost and OpenSSL that the blocking clients support.
include("${CMAKE_CURRENT_LIST_DIR}/cache.cmake")
set(CMAKE_CXX_COMPILER g++-11)
set(Boost_NO_BOOST_CMAKE ON)
set(Boost_INCLUDE_DIR "${kafka_cache}/old-boost/usr/include" CACHE PATH "")
set(OPENSSL_ROOT_DIR "${kafka_cache}/oldest-openssl")
