# SPDX-License-Identifier: Apache-2.0
# A compiler process must stay below 1 GB for each group. Sources that call each other for every record share a group.
kafka_sources(asio_kafka_fast GROUP client
  runtime/runtime.cpp
  runtime/runtime_loop.cpp)
kafka_sources(asio_kafka_fast GROUP cluster
  cluster/bootstrap_timeout.cpp
  cluster/broker_directory.cpp
  cluster/broker_directory_identity.cpp
  cluster/broker_directory_overlap.cpp
  cluster/login_gate.cpp
  cluster/login_pacer.cpp
  cluster/metadata.cpp
  cluster/older_brokers.cpp
  cluster/outages/outage_reporter.cpp
  cluster/pacer.cpp
  cluster/router.cpp
  cluster/outages/silence_rule.cpp
  cluster/wire.cpp
  core.cpp
  engine/client_base.cpp
  engine/sending/outage_watch.cpp)
kafka_sources(asio_kafka_fast GROUP producing
  core_producer.cpp
  engine/producer_engine.cpp
  engine/producer_engine_calls.cpp
  engine/producer_engine_topics.cpp
  engine/producer_engine_waiting.cpp
  engine/sending/declared_topics.cpp
  engine/sending/topic_routes.cpp
  engine/sending/transaction_admission.cpp
  engine/sending/waiting_records.cpp
  facade/producer.cpp
  produce/accumulator.cpp
  produce/accumulator_sealing.cpp
  produce/batch_division.cpp
  produce/partition_chooser.cpp
  produce/partition_line.cpp
  produce/partitioners.cpp
  produce/produce_flow.cpp
  produce/produce_limits.cpp
  produce/produce_machine.cpp
  produce/produce_machine_answers.cpp
  produce/produce_machine_flow.cpp
  produce/produce_machine_stalls.cpp
  produce/produce_machine_status.cpp
  produce/produce_metrics.cpp
  produce/produce_verdict.cpp
  produce/producer_identity.cpp
  produce/record_budget.cpp
  produce/transaction.cpp
  produce/transaction_answers.cpp)
kafka_sources(asio_kafka_consumer_fast GROUP consumer_machines
  cluster/fetch_size.cpp
  consume/aborted_filter.cpp
  consume/coordinator_finder.cpp
  consume/early_connections.cpp
  consume/fetch_machine.cpp
  consume/fetch_machine_ahead.cpp
  consume/fetch_machine_answers.cpp
  consume/fetch_machine_flow.cpp
  consume/fetch_machine_queries.cpp
  consume/fetch_machine_renewal.cpp
  consume/fetch_machine_stalls.cpp
  consume/fetch_session.cpp
  consume/group_assignment.cpp
  consume/group_session.cpp
  consume/group_session_answers.cpp
  consume/group_stalls.cpp
  consume/group_status.cpp
  consume/group_subscription.cpp
  consume/offset_lookups.cpp
  consume/topics/topic_history.cpp
  consume/topics/topic_id_gate.cpp
  consume/topics/whole_topics.cpp
  core_consumer.cpp)
include(consuming.cmake)
# The admin operations that producers and consumers use.
kafka_sources(asio_kafka_small GROUP queries
  admin/admin_requests.cpp
  admin/item_operation.cpp
  admin/leader_operation.cpp
  admin/offset_queries.cpp
  admin/operation.cpp
  admin/readiness.cpp
  admin/topic_queries.cpp)
# What they need besides.
kafka_sources(asio_kafka_cold GROUP common
  cluster/attempt_budget.cpp
  cluster/outages/silence_rule_probes.cpp
  engine/member_fence.cpp
  engine/producer_engine_hooks.cpp
  engine/sending/hooked_record.cpp
  facade/close_guard.cpp
  runtime/broker_monitor.cpp
  runtime/codec_workers.cpp
  runtime/traffic_meter.cpp
  runtime/transaction_watch.cpp
  runtime/worker_pool.cpp)
kafka_sources(asio_kafka_more_cold GROUP admin
  admin/access_words.cpp
  admin/acl_operations.cpp
  admin/broker_operations.cpp
  admin/broker_sweep.cpp
  admin/config_operations.cpp
  admin/config_words.cpp
  admin/coordinated_operation.cpp
  admin/group_changes.cpp
  admin/group_descriptions.cpp
  admin/group_lists.cpp
  admin/group_offset_changes.cpp
  admin/group_offset_lists.cpp
  admin/group_words.cpp
  admin/producer_operations.cpp
  admin/quota_operations.cpp
  admin/record_deletion.cpp
  admin/replica_operations.cpp
  admin/scram_operations.cpp
  admin/topic_changes.cpp
  admin/transaction_operations.cpp
  engine/admin_engine.cpp
  facade/admin.cpp
  facade/password_salting.cpp
  facade/tool_admin.cpp)
kafka_sources(asio_kafka_small GROUP settings
  config/bootstrap_servers.cpp
  config/config_table.cpp
  config/config_validate.cpp
  config/config_value.cpp
  config/configuration_page.cpp
  config/file_layout.cpp
  config/jaas.cpp
  config/layout_sorter.cpp
  config/login_settings.cpp
  config/name_lookup.cpp
  config/placeholders.cpp
  config/plaintext_settings.cpp
  config/properties.cpp
  config/properties_file.cpp
  config/property_names.cpp
  config/quarkus_layout.cpp
  config/route_settings.cpp
  config/security_rows.cpp
  config/spring_layout.cpp
  config/spring_values.cpp
  config/value_references.cpp)
kafka_sources(asio_kafka_small GROUP drivers
  cluster/telemetry_machine.cpp
  cluster/telemetry_meter.cpp
  core_telemetry.cpp
  runtime/aws_fetch.cpp
  runtime/canonical_names.cpp
  runtime/kerberos_login.cpp
  runtime/kerberos_tickets.cpp
  runtime/runtime_connections.cpp
  runtime/runtime_login.cpp
  runtime/token_source.cpp)
kafka_sources(asio_kafka_more_cold GROUP diagnosis
  diagnosis/diagnose.cpp
  diagnosis/diagnosis.cpp
  diagnosis/internal_topics.cpp
  diagnosis/route_advice.cpp
  runtime/runtime_probe.cpp)
kafka_sources(asio_kafka_more_cold GROUP metric_list
  facade/metric_list.cpp
  facade/prometheus_writer.cpp)

include(sharing.cmake)

target_compile_definitions(asio_kafka_small PRIVATE "KAFKA_VERSION=\"${PROJECT_VERSION}\"")
