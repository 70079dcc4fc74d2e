// SPDX-License-Identifier: Apache-2.0
// Gives a source its own copy of Asio, in namespace kafka_boost. Asio consists of inline functions, of which the linker
// keeps one definition each. Under their usual names, those of an application with another version or other settings
// would replace some of ours. Include this before any Boost header, and pass no Boost type to a source that does not.
#pragma once

#ifdef BOOST_CONFIG_HPP
#error "io/private_asio.hpp must precede all Boost headers, also those of other sources in the unity group"
#endif

#define boost kafka_boost
// This function has C linkage. In Boost 1.91 it has the second name, as in standalone Asio.
#define boost_asio_detail_posix_thread_function kafka_boost_posix_thread_function
#define asio_detail_posix_thread_function kafka_boost_posix_thread_function
// Boost's default is in angle brackets, where a macro's text would be renamed too.
#ifndef BOOST_USER_CONFIG
#define BOOST_USER_CONFIG "boost/config/user.hpp"
#endif
// Boost.Date_Time composes the names of headers with macros, too.
#undef BOOST_ASIO_DISABLE_BOOST_DATE_TIME
#define BOOST_ASIO_DISABLE_BOOST_DATE_TIME

// A project that includes this one passes on the settings for its own Asio.
#undef BOOST_ALL_DYN_LINK
#undef BOOST_ASIO_DYN_LINK
#undef BOOST_ASIO_SEPARATE_COMPILATION
#undef BOOST_DISABLE_THREADS
#undef BOOST_ASIO_DISABLE_THREADS
#undef BOOST_NO_EXCEPTIONS
#undef BOOST_ASIO_NO_EXCEPTIONS
#undef BOOST_ASIO_ENABLE_HANDLER_TRACKING
#undef BOOST_ASIO_CUSTOM_HANDLER_TRACKING
#ifdef BOOST_ASIO_HAS_IO_URING
#undef BOOST_ASIO_HAS_IO_URING
#undef BOOST_ASIO_DISABLE_EPOLL
#endif

// A shared library does not export this copy.
#undef BOOST_ASIO_DISABLE_VISIBILITY
#define BOOST_ASIO_DISABLE_VISIBILITY

// Otherwise Boost 1.81 keeps thread-local state in global objects on most systems, and clients are used at exit. The
// first macro only turns off Asio's own choice.
#undef BOOST_ASIO_DISABLE_THREAD_KEYWORD_EXTENSION
#undef BOOST_ASIO_HAS_THREAD_KEYWORD_EXTENSION
#undef BOOST_ASIO_THREAD_KEYWORD
#define BOOST_ASIO_DISABLE_THREAD_KEYWORD_EXTENSION
#define BOOST_ASIO_HAS_THREAD_KEYWORD_EXTENSION
#define BOOST_ASIO_THREAD_KEYWORD thread_local
