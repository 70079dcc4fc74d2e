// SPDX-License-Identifier: Apache-2.0
// The library uses the application's Asio objects, so both must be compiled with the same Boost version and the same
// Boost macros. These are encoded in the symbol names of the constructors that take an executor, so a mismatch fails to
// link, and the linker error shows the required settings.
#pragma once

#include <boost/version.hpp>
#if BOOST_VERSION < 108100
#error "kafka/async.hpp needs Boost 1.81 or newer, in the version that asio-kafka was built with"
#endif
#include <boost/asio/buffer.hpp>  // may define BOOST_ASIO_ENABLE_BUFFER_DEBUGGING

#include <kafka/language.hpp>

// KAFKA_ABI_IF(MACRO, TEXT): TEXT if MACRO is defined as nothing or as a usual value of a switch, otherwise "". Asio
// only checks whether a macro is defined, so 0 counts too.
#define KAFKA_ABI_IF(macro, text) KAFKA_ABI_CHOOSE(macro, text)
#define KAFKA_ABI_CHOOSE(value, text) KAFKA_ABI_SECOND(KAFKA_ABI_COMMA_##value text, "", )
// MSVC's traditional preprocessor splits __VA_ARGS__ into arguments only when it scans them again.
#define KAFKA_ABI_SECOND(...) KAFKA_ABI_RESCAN(KAFKA_ABI_SECOND_OF(__VA_ARGS__))
#define KAFKA_ABI_RESCAN(text) text
#define KAFKA_ABI_SECOND_OF(first, second, ...) second
#define KAFKA_ABI_COMMA_ ,
#define KAFKA_ABI_COMMA_0 ,
#define KAFKA_ABI_COMMA_1 ,
#define KAFKA_ABI_COMMA_OFF ,
#define KAFKA_ABI_COMMA_ON ,
#define KAFKA_ABI_COMMA_FALSE ,
#define KAFKA_ABI_COMMA_TRUE ,
#define KAFKA_ABI_COMMA_false ,
#define KAFKA_ABI_COMMA_true ,

#if defined(BOOST_ASIO_RECYCLING_ALLOCATOR_CACHE_SIZE) && BOOST_ASIO_RECYCLING_ALLOCATOR_CACHE_SIZE != 2
#define KAFKA_ABI_CACHE_SIZE 1
#endif
// Whether Asio uses the compiler's thread-local keyword differs between systems, and determines how it stores
// thread-local state.
#ifndef BOOST_ASIO_HAS_THREAD_KEYWORD_EXTENSION
#define KAFKA_ABI_THREAD_KEYS 1
#endif
// With MinGW, the order of includes decides whether Asio uses POSIX threads or Windows threads, unless
// BOOST_ASIO_HAS_PTHREADS is defined.
#if defined(_WIN32) && defined(BOOST_ASIO_HAS_PTHREADS)
#define KAFKA_ABI_PTHREADS 1
#endif
#if defined(_WIN32) && !defined(BOOST_ASIO_HAS_IOCP)
#define KAFKA_ABI_NO_IOCP 1
#endif
#if (defined(__APPLE__) || defined(__FreeBSD__)) && !defined(BOOST_ASIO_HAS_KQUEUE)
#define KAFKA_ABI_NO_KQUEUE 1
#endif

/// The settings that change the layout of Asio's objects, or how the application and the library find each other's
/// objects. The C++ standard and BOOST_ASIO_NO_DEPRECATED affect neither.
// clang-format off
#define KAFKA_ABI_SETTINGS "needs_asio_kafka_built_with_boost_" BOOST_LIB_VERSION KAFKA_ABI_LIBRARY \
  KAFKA_ABI_IF(BOOST_ASIO_NO_TYPEID, "_without_rtti") \
  KAFKA_ABI_IF(_GLIBCXX_DEBUG, "_GLIBCXX_DEBUG") \
  KAFKA_ABI_IF(BOOST_ASIO_NO_EXCEPTIONS, "_BOOST_ASIO_NO_EXCEPTIONS") \
  KAFKA_ABI_IF(BOOST_ASIO_DISABLE_THREADS, "_BOOST_ASIO_DISABLE_THREADS") \
  KAFKA_ABI_IF(KAFKA_ABI_THREAD_KEYS, "_without_thread_keyword") \
  KAFKA_ABI_IF(BOOST_ASIO_DISABLE_EPOLL, "_BOOST_ASIO_DISABLE_EPOLL") \
  KAFKA_ABI_IF(BOOST_ASIO_DISABLE_EVENTFD, "_BOOST_ASIO_DISABLE_EVENTFD") \
  KAFKA_ABI_IF(BOOST_ASIO_DISABLE_TIMERFD, "_BOOST_ASIO_DISABLE_TIMERFD") \
  KAFKA_ABI_IF(BOOST_ASIO_HAS_IO_URING, "_BOOST_ASIO_HAS_IO_URING") \
  KAFKA_ABI_IF(BOOST_ASIO_ENABLE_BUFFER_DEBUGGING, "_BOOST_ASIO_ENABLE_BUFFER_DEBUGGING") \
  KAFKA_ABI_IF(BOOST_ASIO_ENABLE_HANDLER_TRACKING, "_BOOST_ASIO_ENABLE_HANDLER_TRACKING") \
  KAFKA_ABI_IF(BOOST_ASIO_DISABLE_SMALL_BLOCK_RECYCLING, "_BOOST_ASIO_DISABLE_SMALL_BLOCK_RECYCLING") \
  KAFKA_ABI_IF(KAFKA_ABI_CACHE_SIZE, "_BOOST_ASIO_RECYCLING_ALLOCATOR_CACHE_SIZE") \
  KAFKA_ABI_IF(KAFKA_ABI_PTHREADS, "_BOOST_ASIO_HAS_PTHREADS") \
  KAFKA_ABI_IF(KAFKA_ABI_NO_IOCP, "_BOOST_ASIO_DISABLE_IOCP") \
  KAFKA_ABI_IF(KAFKA_ABI_NO_KQUEUE, "_BOOST_ASIO_DISABLE_KQUEUE")
// clang-format on

// MSVC has no `abi_tag` attribute. Instead, its linker checks that all object files have the same KAFKA_ABI_SETTINGS.
#ifdef _MSC_VER
#pragma detect_mismatch("asio_kafka", KAFKA_ABI_SETTINGS)
#define KAFKA_SAME_ASIO
#else
#define KAFKA_SAME_ASIO [[gnu::abi_tag(KAFKA_ABI_SETTINGS)]]
#endif
