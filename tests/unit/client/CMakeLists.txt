# SPDX-License-Identifier: Apache-2.0
# zlib is what the golden files are read with, and what CRC32 is compared with.
find_package(ZLIB REQUIRED)
kafka_add_test(unit_client
  SOURCES
    produce/accumulator_test.cpp
    produce/batch_division_test.cpp
    produce/partition_chooser_test.cpp
    produce/partition_line_test.cpp
    produce/partitioners_test.cpp
    produce/produce_flow_test.cpp
    produce/produce_limits_test.cpp
    produce/produce_metrics_test.cpp
    produce/produce_verdict_test.cpp
    produce/producer_identity_test.cpp
    produce/room_claims_test.cpp
    produce/waiting_calls_test.cpp
    engine/client_base_test.cpp
    engine/sending/declared_topics_test.cpp
    engine/group_inbox_test.cpp
    engine/sending/outage_watch_test.cpp
    progress/partition_table_test.cpp
    engine/sending/topic_routes_test.cpp
    engine/sending/transaction_admission_test.cpp
    loops/parallel/claimed_records_test.cpp
    progress/failure_rules_test.cpp
    progress/key_schedule_test.cpp
    progress/letter_allowance_test.cpp
    progress/retry_log_test.cpp
    progress/revocation_rule_test.cpp
    progress/shutdown_rule_test.cpp
    loops/failed_record_test.cpp
    loops/processor/processor_machine_test.cpp
    consume/offset_lookups_test.cpp
    progress/processed_ranges_test.cpp
    progress/skip_filter_test.cpp
    cluster/bootstrap_timeout_test.cpp
    cluster/broker_directory_test.cpp
    cluster/broker_identity_test.cpp
    cluster/login_gate_test.cpp
    cluster/login_pacer_test.cpp
    cluster/metadata_test.cpp
    cluster/outage_reporter_test.cpp
    cluster/pacer_test.cpp
    cluster/request_queue_test.cpp
    runtime/alarm_test.cpp
    runtime/broker_monitor_test.cpp
    runtime/runtime_loop_test.cpp
    runtime/traffic_meter_test.cpp
  LIBS kafka_test_simulation ZLIB::ZLIB)
set_target_properties(unit_client PROPERTIES UNITY_BUILD_BATCH_SIZE 24)
kafka_trust_strings(unit_client)

# Settings and credentials.
kafka_add_test(unit_config
  SOURCES
    config/bootstrap_servers_test.cpp
    config/jaas_test.cpp
    config/joined_lines_test.cpp
    config/kerberos_settings_test.cpp
    config/login_settings_test.cpp
    config/plaintext_settings_test.cpp
    diagnosis/diagnosis_test.cpp
    runtime/credentials_watch_test.cpp
    runtime/kerberos_test.cpp
    runtime/token_source_test.cpp)
set_target_properties(unit_config PROPERTIES UNITY_BUILD_BATCH_SIZE 0)
kafka_trust_strings(unit_config)

if(NOT KAFKA_SANITIZE MATCHES "thread")  # these have one thread
  target_sources(unit_client PRIVATE
    admin/coordinated_operation_test.cpp
    admin/group_changes_test.cpp
    admin/group_descriptions_test.cpp
    admin/group_lists_test.cpp
    admin/group_offset_changes_test.cpp
    admin/group_offset_lists_test.cpp
    cluster/attempt_budget_test.cpp
    cluster/fetch_size_test.cpp
    cluster/silence_rule_evidence_test.cpp
    cluster/silence_rule_test.cpp
    consume/consume_metrics_test.cpp
    consume/fetch_budget_test.cpp
    consume/fetch_session_test.cpp
    consume/start_rule_test.cpp
    consume/topics/topic_history_test.cpp
    consume/topics/topic_id_gate_test.cpp
    engine/fetched_queue_test.cpp
    engine/member_fence_test.cpp
    engine/unpacking_test.cpp
    produce/transaction_test.cpp
    progress/commit_schedule_test.cpp
    share/acquisition_test.cpp
    share/share_failure_rules_test.cpp
    share/share_ledger_test.cpp)
  target_sources(unit_config PRIVATE
    config/config_table_test.cpp
    config/every_setting_test.cpp
    config/file_layout_test.cpp
    config/java_settings_test.cpp
    config/librdkafka_settings_test.cpp
    config/properties_test.cpp
    config/provider_files_test.cpp
    config/spring_settings_test.cpp
    config/value_references_test.cpp)
endif()
