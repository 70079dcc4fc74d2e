# SPDX-License-Identifier: Apache-2.0
# Share groups have their own objects, so that other programs do not link them.
kafka_sources(asio_kafka_more_fast GROUP share_records
  loops/share/demand_estimate.cpp
  loops/share/share_workers.cpp
  share/acknowledgement_queue.cpp
  share/acquired_queue.cpp
  share/acquired_records.cpp
  share/acquisition.cpp
  share/opened_batches.cpp
  share/share_attempt.cpp
  share/share_lease.cpp
  share/share_ledger.cpp)
kafka_sources(asio_kafka_more_cold GROUP share
  admin/share_offsets.cpp
  engine/share_engine.cpp
  facade/delivery_count_limit.cpp
  facade/share_consumer.cpp
  loops/share/share_loop_end.cpp
  share/abandoned_records.cpp
  share/fetch_scheduler.cpp
  share/limit_lookup.cpp
  share/share_failure_rules.cpp
  share/share_flushes.cpp
  share/share_letter.cpp
  share/share_machine.cpp
  share/share_member.cpp
  share/share_outages.cpp
  share/share_session.cpp
  share/share_session_responses.cpp)
kafka_sources(asio_kafka_more_async_cold GROUP async_share
  facade/async_share_consumer.cpp
  loops/share/async_share_attempt.cpp
  loops/share/async_share_loop.cpp)
