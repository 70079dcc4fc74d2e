# SPDX-License-Identifier: Apache-2.0
kafka_sources(asio_kafka_consumer_fast GROUP consumer_machines
  consumer_member.cpp
  consumer_member_answers.cpp
  member.cpp
  member_answers.cpp
  member_base.cpp
  member_bytes.cpp
  offsets.cpp)
add_subdirectory(assignors)
