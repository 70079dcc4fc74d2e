# SPDX-License-Identifier: Apache-2.0
# The whole client against the fake cluster in virtual time, under faults that a seed decides. KAFKA_SIM_SEEDS says how
# many seeds, KAFKA_SIM_FIRST where to begin.
kafka_add_test(sim_client
  SOURCES
    admin_sim_test.cpp
    group_answers_test.cpp
    group_latency_test.cpp
    group_scale_test.cpp
    group_scenarios_test.cpp
    group_sim_test.cpp
    group_stalls_test.cpp
    login_scenarios_test.cpp
    producer_sim_test.cpp
    reader_sim_test.cpp
    transaction_sim_test.cpp
  LIBS kafka_test_simulation)

# Brokers that reject valid logins for a while.
kafka_add_test(sim_logins SOURCES login_sim_test.cpp LIBS kafka_test_simulation)

# One client at a time, step by step.
kafka_add_test(sim_core
  SOURCES
    core_admin_cluster_test.cpp
    core_admin_config_test.cpp
    core_admin_items_test.cpp
    core_admin_test.cpp
    core_committed_test.cpp
    core_failover_test.cpp
    core_fetch_test.cpp
    core_flow_test.cpp
    core_followers_test.cpp
    core_late_test.cpp
    core_linger_test.cpp
    core_outcomes_test.cpp
    core_positions_test.cpp
    core_produce_test.cpp
    core_quota_test.cpp
    core_races_test.cpp
    core_refusal_test.cpp
    core_sequence_test.cpp
    core_sessions_test.cpp
    core_silence_test.cpp
    core_stalls_test.cpp
    core_topic_settings_test.cpp
    core_transaction_sequence_test.cpp
    core_transaction_test.cpp
    core_unsent_test.cpp
    epoch_probe_test.cpp
  LIBS kafka_test_simulation ZLIB::ZLIB)

kafka_add_test(sim_responses SOURCES core_odd_responses_test.cpp LIBS kafka_test_simulation)

# The slow nodes, slow links and outdated addresses that other simulations rely on.
kafka_add_test(sim_conditions SOURCES slow_cluster_test.cpp LIBS kafka_test_simulation)
kafka_add_test(sim_metadata SOURCES lagging_broker_test.cpp APART reused_address_test.cpp LIBS kafka_test_simulation)
kafka_trust_strings(sim_metadata)

# Whether clients keep up under those conditions.
kafka_add_test(sim_progress
  SOURCES
    progress_metadata_test.cpp
    progress_producing_test.cpp
    progress_reading_test.cpp
  LIBS kafka_test_simulation)

# Members that handle records on several threads.
kafka_add_test(sim_parallel SOURCES parallel_sim_test.cpp LIBS kafka_test_simulation)

kafka_add_test(sim_share SOURCES share_faults_test.cpp share_last_delivery_test.cpp share_queue_test.cpp
  share_records_test.cpp share_sim_test.cpp
  LIBS kafka_test_simulation ZLIB::ZLIB)

kafka_add_test(sim_link SOURCES thin_link_test.cpp LIBS kafka_test_simulation)

# Flow control on random links, with a fixed rule as the referee.
kafka_add_test(sim_flow SOURCES flow_producing_test.cpp flow_reading_test.cpp LIBS kafka_test_simulation)

kafka_add_test(sim_telemetry SOURCES telemetry_sim_test.cpp LIBS kafka_test_simulation)

# The exchanges that precede the first request of a connection.
kafka_add_test(sim_exchanges SOURCES gssapi_sim_test.cpp socks_sim_test.cpp)

kafka_trust_strings(sim_client sim_conditions sim_core sim_exchanges sim_flow sim_link sim_logins sim_parallel sim_progress sim_responses sim_share sim_telemetry)
