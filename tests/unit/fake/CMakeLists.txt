# SPDX-License-Identifier: Apache-2.0
if(KAFKA_SANITIZE MATCHES "thread")  # the other tests have one thread
  kafka_add_test(unit_fake SOURCES tcp_server_test.cpp)
  return()
endif()

kafka_add_test(unit_fake
  SOURCES
    access_rules_test.cpp
    broker_settings_test.cpp
    cluster_test.cpp
    control_test.cpp
    expirations_test.cpp
    fetch_sessions_test.cpp
    hostile_test.cpp
    login_test.cpp
    sasl_server_test.cpp
    tcp_server_test.cpp
    topic_settings_test.cpp
    transaction_coordinator_test.cpp
    groups/classic_group_test.cpp
    groups/classic_rebalance_test.cpp
    groups/consumer_group_test.cpp
    groups/group_coordinator_test.cpp
    groups/group_offsets_test.cpp
    groups/server_assignor_test.cpp
    handlers/admin_test.cpp
    handlers/api_versions_test.cpp
    handlers/create_partitions_test.cpp
    handlers/fetch_test.cpp
    handlers/groups_test.cpp
    handlers/init_producer_id_test.cpp
    handlers/list_offsets_test.cpp
    handlers/metadata_test.cpp
    handlers/newest_versions_test.cpp
    handlers/offsets_test.cpp
    handlers/produce_test.cpp
    handlers/transaction_tools_test.cpp
    handlers/transactions_test.cpp
    log/log_cleaner_test.cpp
    log/partition_log_test.cpp
    log/partition_transactions_test.cpp
    log/producer_state_test.cpp)
set_target_properties(unit_fake PROPERTIES UNITY_BUILD_BATCH_SIZE 18)
kafka_trust_strings(unit_fake)
