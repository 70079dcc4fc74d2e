# SPDX-License-Identifier: Apache-2.0
# Share groups have their own objects, so that other programs do not link them.
kafka_sources(asio_kafka_more_fast GROUP share_records
  loops/share/share_loop.cpp
  loops/share/share_workers.cpp
  share/acquired_queue.cpp
  share/acquisition.cpp
  share/opened_batches.cpp
  share/share_lease.cpp
  share/share_ledger.cpp)
kafka_sources(asio_kafka_more_cold GROUP share
  admin/share_offsets.cpp
  engine/share_engine.cpp
  facade/share_consumer.cpp
  loops/share/share_dead_letters.cpp
  share/abandoned_records.cpp
  share/limit_lookup.cpp
  share/share_attempt.cpp
  share/share_machine.cpp
  share/share_member.cpp
  share/share_session.cpp)
kafka_sources(asio_kafka_more_async_cold GROUP async_share
  facade/async_share_consumer.cpp
  loops/share/async_share_dead_letters.cpp
  loops/share/async_share_loop.cpp)
