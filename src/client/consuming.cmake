# SPDX-License-Identifier: Apache-2.0
# The consumer's engine, its progress and its loops.
kafka_sources(asio_kafka_consumer_fast GROUP consuming
  consume/consume_metrics.cpp
  engine/consumer_arguments.cpp
  engine/consumer_engine.cpp
  engine/consumer_engine_commits.cpp
  engine/consumer_engine_group.cpp
  engine/consumer_engine_progress.cpp
  engine/consumer_reader.cpp
  engine/consumer_reader_calls.cpp
  engine/fetched_queue.cpp
  engine/offering_engine.cpp
  engine/poll_waiter.cpp
  engine/unpacking.cpp
  progress/partition_failover.cpp
  progress/partition_table.cpp
  progress/partition_table_acknowledged.cpp
  progress/partition_table_commits.cpp
  progress/partition_table_polls.cpp
  progress/partition_table_positions.cpp
  progress/partition_table_progress.cpp
  progress/partition_table_ranges.cpp
  progress/processed_ranges.cpp
  progress/skip_filter.cpp)
kafka_sources(asio_kafka_consumer_fast GROUP loops
  facade/consumer.cpp
  loops/kept_batch.cpp
  loops/letter_outbox.cpp
  loops/loop_control.cpp
  loops/loop_errors.cpp
  loops/parallel/consumer_workers.cpp
  loops/parallel/consumer_workers_threads.cpp
  loops/parallel/parallel_loop.cpp
  loops/parallel/parallel_loop_failures.cpp
  loops/parallel/parallel_loop_memory.cpp
  loops/parallel/parallel_loop_partitions.cpp
  loops/parallel/parallel_loop_polling.cpp
  loops/parallel/parallel_loop_progress.cpp
  loops/sequential/batch_calls.cpp
  loops/sequential/consumer_loop.cpp
  loops/sequential/current_poll.cpp
  loops/sequential/failed_partitions.cpp
  loops/sequential/sequential_loop.cpp
  progress/key_schedule.cpp)
# What both processors share, and the blocking one.
kafka_sources(asio_kafka_consumer_fast GROUP processor
  loops/processor/held_output.cpp
  loops/processor/processor_machine.cpp
  loops/processor/processor_machine_answers.cpp
  loops/processor/processor_session.cpp
  loops/processor/processor_session_output.cpp)
kafka_sources(asio_kafka_consumer_fast GROUP blocking_processor
  facade/processor_clients.cpp
  facade/transactional_processor.cpp
  loops/processor/blocking_processor.cpp)
kafka_sources(asio_kafka_consumer_cold GROUP failures
  progress/failure_rules.cpp
  progress/letter.cpp)
# Apart from the loops, or the compiler would guess that their goal is this one, and refer to its functions.
kafka_sources(asio_kafka_consumer_cold GROUP catch_up
  loops/sequential/catch_up_goal.cpp)
# Each consumer has one, but only its loops need the failure rules.
kafka_sources(asio_kafka_consumer_cold GROUP letter_allowance
  progress/letter_allowance.cpp)
# What uses the application's Asio has its own objects, so that other programs link none of it.
kafka_sources(asio_kafka_more_async_fast GROUP async
  async/async_operation.cpp
  async/completion_queue.cpp
  facade/async_admin.cpp
  facade/async_consumer.cpp
  facade/async_poll.cpp
  facade/async_producer.cpp
  loops/async_run.cpp
  loops/parallel/async_run_concurrent.cpp
  loops/sequential/async_run_sequential.cpp
  facade/async_send_all.cpp)
kafka_sources(asio_kafka_more_async_fast GROUP async_processor
  facade/async_transactional_processor.cpp
  loops/processor/async_processor_run.cpp)
