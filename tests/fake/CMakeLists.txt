# SPDX-License-Identifier: Apache-2.0
# Tests over TCP against the fake cluster.
kafka_add_test(fake_async VIRTUAL_TIME SOURCES
    async_test.cpp
    async_arguments_test.cpp
    async_backlog_test.cpp
    async_call_forms_test.cpp
    async_ends_test.cpp
    async_group_test.cpp
    async_order_test.cpp
    async_poll_test.cpp
    async_send_cancellation_test.cpp
    async_service_test.cpp
    async_tail_test.cpp)

kafka_add_test(fake_consumer VIRTUAL_TIME SOURCES
    consumer_choice_test.cpp
    consumer_collecting_test.cpp
    consumer_compaction_test.cpp
    consumer_end_test.cpp
    consumer_facade_test.cpp
    consumer_failover_test.cpp
    consumer_markers_test.cpp
    consumer_metrics_test.cpp
    consumer_moves_test.cpp
    consumer_offset_deltas_test.cpp
    consumer_ownership_test.cpp
    consumer_positions_test.cpp
    consumer_progress_test.cpp
    consumer_racks_test.cpp
    consumer_trouble_test.cpp
    consumer_unpacking_test.cpp
    consumer_whole_topics_test.cpp)

# None of these includes Asio.
kafka_add_test(fake_groups VIRTUAL_TIME SOURCES
    consumer_callbacks_test.cpp
    consumer_connections_test.cpp
    consumer_defaults_test.cpp
    consumer_group_test.cpp
    consumer_growth_test.cpp
    consumer_interruption_test.cpp
    consumer_loops_test.cpp
    consumer_offsets_test.cpp
    consumer_overload_test.cpp
    consumer_workers_test.cpp
    deleted_topics_test.cpp
    former_topics_test.cpp
    loop_commits_test.cpp
    processor_callbacks_test.cpp
    processor_errors_test.cpp
    processor_output_test.cpp
    running_handler_test.cpp
    unchanged_offsets_test.cpp
    static_members_test.cpp
    topic_id_checks_test.cpp
    transactional_processor_test.cpp)

# What all loops of a group have in common.
kafka_add_test(fake_loops VIRTUAL_TIME SOURCES
    async_batches_test.cpp
    catch_up_test.cpp
    loop_allowance_test.cpp
    loop_endings_test.cpp
    loop_failures_test.cpp
    loop_fetches_test.cpp
    loop_halving_test.cpp
    loop_letters_test.cpp)

kafka_add_test(fake_producer VIRTUAL_TIME SOURCES
    producer_batches_test.cpp
    producer_callbacks_test.cpp
    producer_coverage_test.cpp
    producer_enqueue_test.cpp
    producer_facade_test.cpp
    producer_fairness_test.cpp
    producer_flush_test.cpp
    producer_outcomes_test.cpp
    producer_readiness_test.cpp
    producer_waiting_test.cpp
    send_hook_test.cpp
    transaction_timeouts_test.cpp
    signal_mask_test.cpp
    workers_test.cpp)
# Replaces the function that compresses gzip, which works only with the shared libraries.
if(KAFKA_LINUX AND KAFKA_HAVE_ZLIB AND NOT KAFKA_STATIC AND
   NOT "${ZLIB_LIBRARY}${ZLIB_LIBRARY_RELEASE}" MATCHES "[.]a$" AND NOT libdeflate_LIBRARY MATCHES "[.]a$")
  target_sources(fake_producer PRIVATE producer_sealing_test.cpp ${PROJECT_SOURCE_DIR}/tests/support/held_compression.cpp)
  target_link_libraries(fake_producer PRIVATE ${CMAKE_DL_LIBS})
endif()

# The admin client, the share consumer, and what all clients have in common.
kafka_add_test(fake_clients VIRTUAL_TIME SOURCES
    admin_groups_test.cpp
    broker_states_test.cpp
    close_guard_test.cpp
    closed_connections_test.cpp
    common_callbacks_test.cpp
    earlier_releases_test.cpp
    error_fields_test.cpp
    metric_list_test.cpp
    missing_coordinator_test.cpp
    older_brokers_test.cpp
    other_servers_test.cpp
    request_metrics_test.cpp
    share_allowance_test.cpp
    share_callbacks_test.cpp
    share_cancellation_test.cpp
    share_consumer_test.cpp
    share_loop_test.cpp
    share_limit_test.cpp
    share_policy_test.cpp
    share_precaution_test.cpp
    telemetry_test.cpp
    whole_programs_test.cpp)
if(KAFKA_HAVE_TLS)
  target_sources(fake_clients PRIVATE client_security_test.cpp rejected_logins_test.cpp tls_workers_test.cpp)
endif()

# Programs that end early, fail or forget a call.
kafka_add_test(fake_mistakes VIRTUAL_TIME SOURCES
    destructors_test.cpp
    failed_callbacks_test.cpp
    misplaced_records_test.cpp
    unfinished_polls_test.cpp)

# Replaces operator new, which hides some errors from the address sanitizer.
kafka_add_test(fake_memory VIRTUAL_TIME SOURCES
    async_concurrency_test.cpp
    async_processor_test.cpp
    async_run_test.cpp
    async_send_all_test.cpp
    batch_callbacks_test.cpp
    consumer_volume_test.cpp
    idle_memory_test.cpp
    producer_volume_test.cpp
    records_use_test.cpp
    registry_test.cpp
    relayed_headers_test.cpp
    serde_memory_test.cpp
    underlying_code_test.cpp
  APART ${PROJECT_SOURCE_DIR}/tests/support/heap_watch.cpp
  LIBS asio_kafka_registry)

# Real sockets, addresses and processes are the subject of these.
kafka_add_test(fake_system SOURCES
    fake_cluster_delay_test.cpp
    fake_cluster_kcat_test.cpp
    fake_cluster_slow_test.cpp
    fake_cluster_tcp_test.cpp
    fake_registry_test.cpp
    tunnels_test.cpp
  LIBS asio_kafka_registry)
if(KAFKA_HAVE_TLS)
  target_sources(fake_system PRIVATE fake_cluster_tls_test.cpp)
endif()
if(NOT KAFKA_SANITIZE)
  target_sources(fake_system PRIVATE fork_test.cpp)
endif()
# Replaces pthread_create, as the sanitizers do. They also need descriptors of their own.
if(KAFKA_LINUX AND NOT KAFKA_SANITIZE AND NOT KAFKA_STATIC AND NOT CMAKE_CROSSCOMPILING)
  target_sources(fake_system PRIVATE ended_threads_test.cpp scarce_resources_test.cpp)
  target_link_libraries(fake_system PRIVATE $<TARGET_NAME_IF_EXISTS:asio_kafka_rdkafka> ${CMAKE_DL_LIBS})
  target_compile_definitions(fake_system PRIVATE KAFKA_TEST_RDKAFKA=$<TARGET_EXISTS:asio_kafka_rdkafka>)
endif()

kafka_trust_strings(fake_async fake_clients fake_consumer fake_groups fake_loops fake_memory fake_mistakes fake_producer)

add_subdirectory(costs)

find_package(opentelemetry-cpp CONFIG QUIET COMPONENTS api sdk exporters_in_memory)
if(opentelemetry-cpp_FOUND AND NOT KAFKA_SANITIZE)
  kafka_add_test(fake_opentelemetry SOURCES opentelemetry_test.cpp ${PROJECT_SOURCE_DIR}/examples/opentelemetry.cpp
    LIBS opentelemetry-cpp::in_memory_span_exporter LABELS slow)
elseif(NOT KAFKA_SANITIZE)
  add_test(NAME fake_opentelemetry/needs_opentelemetry_cpp COMMAND "${CMAKE_COMMAND}" -E false)
  set_tests_properties(fake_opentelemetry/needs_opentelemetry_cpp PROPERTIES LABELS slow DISABLED ON)
endif()

if(TARGET kafka-cli)
  include(cli.cmake)
endif()

kafka_add_test(fake_serdes SOURCES serde_test.cpp LIBS asio_kafka_registry)

if(TARGET kafka-cli AND NOT CMAKE_CROSSCOMPILING)
  add_custom_command(OUTPUT generated_headers/test.cpp DEPENDS kafka-cli generated_headers.py
    COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_LIST_DIR}/generated_headers.py" $<TARGET_FILE:kafka-cli> generated_headers VERBATIM)
  kafka_add_test(fake_generated_headers SOURCES generated_headers_test.cpp APART "${CMAKE_CURRENT_BINARY_DIR}/generated_headers/test.cpp"
    LIBS asio_kafka_registry)
  kafka_trust_strings(fake_generated_headers)
endif()

# For integration/schemas_test.py.
add_executable(typed_serde_program typed_serde_program.cpp)
set_target_properties(typed_serde_program PROPERTIES CXX_EXTENSIONS OFF)
target_link_libraries(typed_serde_program PRIVATE asio_kafka::registry)
target_link_options(typed_serde_program PRIVATE ${kafka_fast_linker})
