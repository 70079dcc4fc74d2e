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

/// KAFKA_BEGIN_EXPORTS and KAFKA_END_EXPORTS enclose the declarations that the shared libraries export. On Windows, the
/// libraries are static. A plugin that contains the static library defines KAFKA_NO_EXPORTS, so that its own visibility
/// applies.
#if defined(__GNUC__) && !defined(_WIN32) && !defined(KAFKA_NO_EXPORTS)
#define KAFKA_BEGIN_EXPORTS _Pragma("GCC visibility push(default)")
#define KAFKA_END_EXPORTS _Pragma("GCC visibility pop")
#else
#define KAFKA_BEGIN_EXPORTS
#define KAFKA_END_EXPORTS
#endif

/// Defined unless the application is compiled without exceptions.
#if defined(__cpp_exceptions) || defined(_CPPUNWIND)
#define KAFKA_WITH_EXCEPTIONS
#endif

/// Marks a parameter that the result borrows from. clang then warns if it is a temporary.
#if defined(__clang__) && __has_cpp_attribute(clang::lifetimebound)
#define KAFKA_BORROWED [[clang::lifetimebound]]
#else
#define KAFKA_BORROWED
#endif

/// Marks the calls that create a client. Standard libraries lay out std::string differently. With this tag, an
/// application fails to link if asio-kafka was built with a different standard library, and the linker error shows why.
#if defined(_LIBCPP_VERSION) && !defined(_MSC_VER)
#define KAFKA_ABI_LIBRARY "_libcxx"
#define KAFKA_SAME_LIBRARY [[gnu::abi_tag("needs_asio_kafka_built_with" KAFKA_ABI_LIBRARY)]]
#elif defined(__GLIBCXX__) && !_GLIBCXX_USE_CXX11_ABI
#define KAFKA_ABI_LIBRARY "_GLIBCXX_USE_CXX11_ABI_0"
#define KAFKA_SAME_LIBRARY [[gnu::abi_tag("needs_asio_kafka_built_with" KAFKA_ABI_LIBRARY)]]
#else
#define KAFKA_ABI_LIBRARY ""
#define KAFKA_SAME_LIBRARY
#endif

/// Like KAFKA_SAME_LIBRARY, but also makes linking fail if only one side was compiled with _GLIBCXX_DEBUG, which
/// changes the layout of containers. For declarations that pass containers inside other types, where the mangled name
/// would not show the difference.
#ifdef _GLIBCXX_DEBUG
#define KAFKA_SAME_CONTAINERS [[gnu::abi_tag("needs_asio_kafka_built_with_GLIBCXX_DEBUG" KAFKA_ABI_LIBRARY)]]
#else
#define KAFKA_SAME_CONTAINERS KAFKA_SAME_LIBRARY
#endif

/// Defined if the compiler destroys the members of a struct twice when it is built inside a co_await expression.
#if defined(__GNUC__) && !defined(__clang__) && __GNUC__ < 13
#define KAFKA_MISCOMPILES_AWAITED_STRUCTS
#endif
