# SPDX-License-Identifier: Apache-2.0
# The whole client against the fake cluster in virtual time, under faults that a seed decides. KAFKA_SIM_SEEDS says how
# many seeds, KAFKA_SIM_FIRST where to begin.
kafka_add_test(simulations
  SOURCES
    admin_sim_test.cpp
    flow_producing_test.cpp
    flow_reading_test.cpp
    group_sim_test.cpp
    gssapi_sim_test.cpp
    login_sim_test.cpp
    outage_sim_test.cpp
    producer_sim_test.cpp
    progress_metadata_test.cpp
    progress_producing_test.cpp
    progress_reading_test.cpp
    reader_sim_test.cpp
    share_sim_test.cpp
    socks_sim_test.cpp
    telemetry_sim_test.cpp
    transaction_sim_test.cpp
  LIBS kafka_test_simulation ZLIB::ZLIB)

# The same under scripted faults.
kafka_add_test(scenarios
  SOURCES
    # One client at a time, step by step.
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
    core_odd_responses_test.cpp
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
    # Slow nodes, slow links and outdated addresses.
    lagging_broker_test.cpp
    overlapping_attempts_test.cpp
    reused_address_test.cpp
    slow_cluster_test.cpp
    # Groups.
    group_answers_test.cpp
    group_latency_test.cpp
    group_scale_test.cpp
    group_scenarios_test.cpp
    group_stalls_test.cpp
    # Logins and thin links.
    login_scenarios_test.cpp
    thin_link_test.cpp
    # Share groups.
    share_faults_test.cpp
    share_last_delivery_test.cpp
    share_queue_test.cpp
    share_records_test.cpp
    # Deleted topics.
    core_deleted_topic_test.cpp
  LIBS kafka_test_simulation ZLIB::ZLIB)
set_target_properties(simulations PROPERTIES UNITY_BUILD_BATCH_SIZE 9)
kafka_trust_strings(scenarios simulations)

# What scripts/seeds runs.
if(KAFKA_LINUX AND NOT CMAKE_CROSSCOMPILING AND Catch2_VERSION VERSION_LESS 3)
  find_package(Python3 REQUIRED COMPONENTS Interpreter)
  add_test(NAME simulations/FreshSeeds
    COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_SOURCE_DIR}/fresh_seeds_test.py" $<TARGET_FILE:simulations>)
  set_tests_properties(simulations/FreshSeeds PROPERTIES LABELS sim TIMEOUT 300)
endif()
