# SPDX-License-Identifier: Apache-2.0
# In groups of their own, so that the macros of system headers reach no other source.
kafka_sources(asio_kafka_fast GROUP crc crc32c_instructions.cpp)
# Alone, because the tools have a copy if the library is shared, and kafka-bench also links its archive.
kafka_sources(asio_kafka_cold GROUP random random.cpp)
kafka_sources(asio_kafka_cold GROUP system
  addresses.cpp
  coarse_clock.cpp
  file.cpp
  forks.cpp
  gssapi.cpp
  memory.cpp
  module.cpp
  processors.cpp
  thread.cpp
  thread_exit.cpp
  trust_store.cpp
  wakeup_flag.cpp
  wakeup_pipe.cpp)
if(WIN32)
  kafka_sources(asio_kafka_cold GROUP system socket_windows.cpp)
else()
  kafka_sources(asio_kafka_cold GROUP system socket_posix.cpp)
endif()
