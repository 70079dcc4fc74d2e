// SPDX-License-Identifier: Apache-2.0
// What the public headers need from the compiler.
#pragma once

#if (defined(_MSVC_LANG) ? _MSVC_LANG : __cplusplus) < 202002L
#error "asio-kafka needs C++20: compile with -std=c++20, or set CXX_STANDARD to 20 in CMake"
#endif

#include <version>
#if defined(_LIBCPP_VERSION) && !defined(__cpp_lib_jthread)
#error "asio-kafka needs std::stop_token: with this version of libc++, compile with -fexperimental-library"
#endif

/// Enclose the declarations that the shared libraries export. On Windows, the libraries are static.
#if defined(__GNUC__) && !defined(_WIN32)
#define KAFKA_BEGIN_EXPORTS _Pragma("GCC visibility push(default)")
#define KAFKA_END_EXPORTS _Pragma("GCC visibility pop")
#else
#define KAFKA_BEGIN_EXPORTS
#define KAFKA_END_EXPORTS
#endif

/// Marks a parameter that the result borrows from. clang then warns if it is a temporary.
#if defined(__clang__) && __has_cpp_attribute(clang::lifetimebound)
#define KAFKA_BORROWED [[clang::lifetimebound]]
#else
#define KAFKA_BORROWED
#endif

/// Marks declarations that pass containers without naming them in their signature. _GLIBCXX_DEBUG changes the layout of
/// containers, so an application built with it fails to link against a library built without it, and the linker error
/// shows why.
#ifdef _GLIBCXX_DEBUG
#define KAFKA_SAME_CONTAINERS [[gnu::abi_tag("needs_asio_kafka_built_with_GLIBCXX_DEBUG")]]
#else
#define KAFKA_SAME_CONTAINERS
#endif
