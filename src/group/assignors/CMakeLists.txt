# SPDX-License-Identifier: Apache-2.0
kafka_sources(asio_kafka_consumer_cold GROUP assignors
  group_index.cpp
  make_assignor.cpp
  racks.cpp
  range.cpp
  round_robin.cpp
  sticky.cpp
  sticky_algorithm.cpp
  sticky_alike.cpp
  sticky_unlike.cpp)
kafka_sources(asio_kafka_cold GROUP messages user_data.cpp)
