# SPDX-License-Identifier: Apache-2.0
# zlib is what the golden files are read with, and what CRC32 is compared with.
find_package(ZLIB REQUIRED)
kafka_add_test(unit_client
  SOURCES
    produce/accumulator_test.cpp
    engine/client_base_test.cpp
    engine/group_inbox_test.cpp
    engine/outage_watch_test.cpp
    engine/partition_table_test.cpp
    consume/skip_filter_test.cpp
    cluster/bootstrap_timeout_test.cpp
    cluster/broker_identity_test.cpp
    cluster/login_gate_test.cpp
    cluster/pacer_test.cpp
    runtime/alarm_test.cpp
    runtime/broker_monitor_test.cpp
    runtime/runtime_loop_test.cpp
    runtime/traffic_meter_test.cpp
  APART cluster/broker_directory_test.cpp cluster/metadata_test.cpp cluster/outage_reporter_test.cpp
  LIBS kafka_test_simulation)
kafka_add_test(unit_login SOURCES config/bootstrap_servers_test.cpp diagnosis/diagnosis_test.cpp config/jaas_test.cpp runtime/token_source_test.cpp
    cluster/login_pacer_test.cpp runtime/credentials_watch_test.cpp
  APART config/login_settings_test.cpp)
kafka_add_test(unit_kerberos SOURCES config/kerberos_settings_test.cpp runtime/kerberos_test.cpp)
kafka_add_test(unit_schedule SOURCES consume/processed_ranges_test.cpp consume/key_schedule_test.cpp consume/offset_lookups_test.cpp loops/claimed_records_test.cpp)
if(NOT KAFKA_SANITIZE MATCHES "thread")  # these have one
  kafka_add_test(unit_fetching
    SOURCES
      cluster/fetch_size_test.cpp
      consume/consume_metrics_test.cpp
      consume/fetch_budget_test.cpp
      consume/fetch_session_test.cpp
      engine/fetched_queue_test.cpp
      engine/unpacking_test.cpp
    LIBS kafka_test_simulation)
  kafka_add_test(unit_admin
    SOURCES
      admin/group_changes_test.cpp
      admin/group_descriptions_test.cpp
      admin/group_lists_test.cpp
      admin/group_offset_changes_test.cpp
      admin/group_offset_lists_test.cpp
      admin/coordinated_operation_test.cpp
    LIBS kafka_test_simulation)
endif()
kafka_add_test(unit_producer_engine SOURCES engine/declared_topics_test.cpp engine/topic_routes_test.cpp engine/transaction_admission_test.cpp)
kafka_add_test(unit_producer
  SOURCES
    produce/batch_division_test.cpp
    produce/partitioners_test.cpp
    produce/produce_flow_test.cpp
    produce/produce_limits_test.cpp
    produce/produce_verdict_test.cpp
    produce/room_claims_test.cpp
  APART
    produce/partition_chooser_test.cpp
    produce/partition_line_test.cpp
    produce/produce_metrics_test.cpp
    produce/producer_identity_test.cpp
  LIBS kafka_test_simulation ZLIB::ZLIB)

kafka_trust_strings(cluster/metadata_test.cpp)
