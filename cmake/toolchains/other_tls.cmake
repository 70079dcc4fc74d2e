# SPDX-License-Identifier: Apache-2.0
# The part that aws-lc.cmake and boringssl.cmake share; they set kafka_tls_library.
include("${CMAKE_CURRENT_LIST_DIR}/cache.cmake")
set(OPENSSL_ROOT_DIR "${kafka_cache}/${kafka_tls_library}")
# The compiler learns of the headers from its environment. The commands then equal those of the release build, and ccache reuses every
# object that does not include these headers.
set(ENV{CPLUS_INCLUDE_PATH} "${OPENSSL_ROOT_DIR}/include")
set_property(GLOBAL PROPERTY RULE_LAUNCH_COMPILE "env 'CPLUS_INCLUDE_PATH=${OPENSSL_ROOT_DIR}/include'")
