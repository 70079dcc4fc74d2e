# SPDX-License-Identifier: Apache-2.0
# A toolchain file for clang with libc++, and with the select reactor that Asio uses where a system has neither epoll nor kqueue.
set(CMAKE_CXX_COMPILER clang++-19)
set(CMAKE_CXX_FLAGS_INIT "-stdlib=libc++ -DBOOST_ASIO_DISABLE_EPOLL -DBOOST_ASIO_DISABLE_EVENTFD")
