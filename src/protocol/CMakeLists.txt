# SPDX-License-Identifier: Apache-2.0
target_sources(asio_kafka_client PRIVATE
  codec.cpp
  frame.cpp
  messages/instantiate_busy.cpp)
target_sources(asio_kafka_compact PRIVATE
  printer.cpp
  messages/instantiate_1.cpp
  messages/instantiate_2.cpp
  messages/instantiate_3.cpp
  messages/instantiate_4.cpp
  messages/instantiate_5.cpp
  messages/instantiate_6.cpp
  messages/instantiate_7.cpp
  messages/instantiate_8.cpp
  messages/instantiate_share.cpp)

# Record batches, checksums and compression.
include(${CMAKE_CURRENT_LIST_DIR}/records.cmake OPTIONAL)
# API table, error table, frames.
include(${CMAKE_CURRENT_LIST_DIR}/tables.cmake OPTIONAL)
