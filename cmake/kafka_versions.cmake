# SPDX-License-Identifier: Apache-2.0
# What the versions of the compiler, CMake, Boost and OpenSSL allow. Sets KAFKA_HAVE_ASYNC, and KAFKA_TOOLS_NEED to what is too old
# for everything but the libraries.

set(KAFKA_HAVE_ASYNC ON)
set(KAFKA_TOOLS_NEED "")
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 11)
  message(FATAL_ERROR "asio-kafka: needs g++ 11 or newer (found ${CMAKE_CXX_COMPILER_VERSION})")
endif()
if(KAFKA_BOOST_VERSION MATCHES "^[0-9]" AND KAFKA_BOOST_VERSION VERSION_LESS 1.81)  # a subproject may not tell its version
  list(APPEND KAFKA_TOOLS_NEED "Boost 1.81 or newer (found ${KAFKA_BOOST_VERSION})")
  set(KAFKA_HAVE_ASYNC OFF)
  message(NOTICE "asio-kafka: only the blocking clients are built: the asynchronous clients need Boost 1.81 or newer "
                 "(found ${KAFKA_BOOST_VERSION})")
endif()
if(CMAKE_VERSION VERSION_LESS 3.25)
  list(APPEND KAFKA_TOOLS_NEED "CMake 3.25 or newer (found ${CMAKE_VERSION})")
endif()
list(JOIN KAFKA_TOOLS_NEED ", " KAFKA_TOOLS_NEED)

# Reads the headers, because a project may have defined the targets itself.
function(kafka_check_openssl)
  get_target_property(folders OpenSSL::Crypto INTERFACE_INCLUDE_DIRECTORIES)
  list(TRANSFORM folders REPLACE "^[$]<BUILD_INTERFACE:(.*)>$" "\\1")
  foreach(folder IN LISTS folders)
    set(old "")
    if(EXISTS "${folder}/openssl/opensslv.h")
      file(STRINGS "${folder}/openssl/opensslv.h" old REGEX "define[ \t]+OPENSSL_VERSION_NUMBER[ \t]+0x(0|100|10100)")
    endif()
    if(old)
      message(FATAL_ERROR "asio-kafka: TLS needs OpenSSL 1.1.1 or newer, but ${folder} has an older version: set OPENSSL_ROOT_DIR in a new "
                          "build folder, or configure with -DKAFKA_WITH_TLS=OFF")
    endif()
  endforeach()
endfunction()
if(KAFKA_HAVE_TLS AND TARGET OpenSSL::Crypto)
  kafka_check_openssl()
endif()
