# SPDX-License-Identifier: Apache-2.0
# Everything but main, so that the tests can link it. It sees public headers only, except for name_filter and src/schemas.
add_library(kafka_cli_parts STATIC)
# After it, so that the build does not end with its largest unit alone.
include(shared.cmake)

# The sources that handle single records, and those that include Boost.JSON, so that its headers are read once.
kafka_sources(kafka_cli_parts GROUP records
  commands/admin/reassignment_plan.cpp
  commands/consume.cpp
  commands/demo_records.cpp
  commands/consume/member_ends.cpp
  commands/consume/member_reading.cpp
  commands/produce.cpp
  commands/record_input.cpp
  commands/consume/record_search.cpp
  commands/record_writer.cpp
  commands/schemas/original_bytes.cpp
  commands/schemas/part_encoder.cpp
  commands/schemas/record_decoder.cpp
  commands/schemas/record_encoder.cpp
  commands/consume/share_reading.cpp
  commands/consume/time_order.cpp
  schemas/field_condition.cpp
  schemas/field_scanner.cpp
  schemas/record_finder.cpp
  session/interrupts.cpp
  session/progress.cpp
  session/reading_range.cpp
  session/share_watch.cpp
  text/aligned_table.cpp
  text/byte_source.cpp
  text/files/input_file.cpp
  text/json_text.cpp
  text/lag_filter.cpp
  text/line_reader.cpp
  text/files/offsets_file.cpp
  text/offsets_json.cpp
  text/output.cpp
  text/program_words.cpp
  text/records/csv_record.cpp
  text/records/csv_record_reader.cpp
  text/records/csv_row.cpp
  text/records/json_record.cpp
  text/records/record_filter.cpp
  text/records/record_format.cpp
  text/shown_time.cpp
  text/starting_point.cpp
  text/table.cpp
  text/terminal.cpp
  text/unpacking_source.cpp
  text/files/utf8_source.cpp
  text/value_program.cpp)
# No record passes these.
kafka_sources(kafka_cli_parts GROUP commands
  commands/admin/acls.cpp
  commands/admin/cluster.cpp
  commands/admin/cluster_features.cpp
  commands/admin/configs.cpp
  commands/admin/down_brokers.cpp
  commands/admin/open_transactions.cpp
  commands/admin/quotas.cpp
  commands/admin/plan_warnings.cpp
  commands/admin/reassign.cpp
  commands/admin/records_delete.cpp
  commands/admin/replication_throttle.cpp
  commands/admin/setting.cpp
  commands/admin/transactions.cpp
  commands/admin/users.cpp
  commands/client_files.cpp
  commands/command.cpp
  commands/completion.cpp
  commands/config_page.cpp
  commands/consume/consume_options.cpp
  commands/consume_plan.cpp
  commands/doctor.cpp
  commands/fake.cpp
  commands/consume/followed_topics.cpp
  commands/groups/blocking_transactions.cpp
  commands/groups/groups_delete.cpp
  commands/groups/groups_lag.cpp
  commands/groups/groups_list.cpp
  commands/groups/groups_reset.cpp
  commands/groups/offset_reset_plan.cpp
  commands/groups/offsets.cpp
  commands/groups/stopped_group.cpp
  commands/produce_options.cpp
  commands/profiles.cpp
  commands/schemas/schema_options.cpp
  commands/schemas/schemas.cpp
  commands/consume/share_findings.cpp
  commands/target_cluster.cpp
  commands/topics/analysis_findings.cpp
  commands/topics/analysis_report.cpp
  commands/topics/topic_watch.cpp
  commands/topics/topics_add_partitions.cpp
  commands/topics/topics_alter.cpp
  commands/topics/topics_analyze.cpp
  commands/topics/topics_create.cpp
  commands/topics/topics_delete.cpp
  commands/topics/topics_describe.cpp
  commands/topics/topics_list.cpp
  commands/topics/topics_rate.cpp
  commands/verifiable/verifiable_config.cpp
  legacy_words.cpp
  options.cpp
  other_tools.cpp
  session/admin_session.cpp
  session/broker_watch.cpp
  session/confirmation.cpp
  session/live_view.cpp
  session/registry_session.cpp
  session/retention_rule.cpp
  session/retention_watch.cpp
  session/topic_choice.cpp
  session/topic_offsets.cpp
  session/topic_trouble.cpp)
# The other commands that handle records, or compute for long.
kafka_sources(kafka_cli_parts GROUP jobs
  commands/admin/replica_balance.cpp
  commands/admin/replica_moves.cpp
  commands/demo.cpp
  commands/groups/record_times.cpp
  commands/topics/hot_keys.cpp
  commands/topics/topic_tally.cpp
  commands/verifiable/verifiable_consumer.cpp
  commands/verifiable/verifiable_events.cpp
  commands/verifiable/verifiable_producer.cpp
  commands/verifiable/verifiable_share_consumer.cpp
  session/compacted_ends.cpp
  session/range_scan.cpp
  session/time_lookup.cpp)
kafka_sources(kafka_cli_parts GROUP copy
  commands/copy/cluster_watch.cpp
  commands/copy/codec_choice.cpp
  commands/copy/copy_checks.cpp
  commands/copy/copy_cluster.cpp
  commands/copy/copy_command.cpp
  commands/copy/copy_job.cpp
  commands/copy/copy_options.cpp
  commands/copy/copy_plan.cpp
  commands/copy/copy_report.cpp
  commands/copy/copy_session.cpp
  commands/copy/copy_topics.cpp
  commands/copy/copy_writer.cpp
  commands/copy/cut_over.cpp
  commands/copy/group_mover.cpp
  commands/copy/other_writers.cpp
  commands/copy/progress_page.cpp
  commands/copy/progress_topic.cpp
  commands/copy/schema_comparison.cpp
  commands/copy/tail_match.cpp
  commands/copy/target_topics.cpp
  commands/copy/topic_claims.cpp
  commands/copy/topic_copy.cpp
  commands/copy/unlisted_records.cpp
  commands/copy/way_back.cpp
  commands/copy/writer_set.cpp)
kafka_sources(kafka_cli_parts GROUP backup
  commands/backup/backup_command.cpp
  commands/backup/backup_reading.cpp
  commands/backup/backup_writer.cpp
  commands/backup/deleted_topics.cpp
  commands/backup/group_lookup.cpp
  commands/backup/restore_command.cpp
  commands/backup/restore_settings.cpp
  commands/backup/restored_groups.cpp
  commands/backup/saved_groups.cpp
  commands/backup/saved_settings.cpp
  commands/backup/saved_topic.cpp
  text/gzip_member.cpp)
kafka_sources(kafka_cli_parts GROUP dead_letters
  commands/dead_letters/letter_checks.cpp
  commands/dead_letters/letter_counts.cpp
  commands/dead_letters/letter_reader.cpp
  commands/dead_letters/letter_topic.cpp
  commands/dead_letters/letters_list.cpp
  commands/dead_letters/letters_replay.cpp
  commands/dead_letters/letters_rewind.cpp
  commands/dead_letters/replay_plan.cpp
  commands/dead_letters/replay_progress.cpp
  commands/dead_letters/replay_writer.cpp)
include(${CMAKE_CURRENT_LIST_DIR}/schemas/schemas.cmake)
# It shares the client's pattern matcher, so that a pattern selects the same topics with and without a group.
kafka_sources(kafka_cli_parts GROUP names text/name_filter.cpp)
include(${CMAKE_CURRENT_LIST_DIR}/commands/settings/settings.cmake)
kafka_compile_together(kafka_cli_parts)
target_include_directories(kafka_cli_parts PUBLIC "${PROJECT_SOURCE_DIR}")
target_compile_options(kafka_cli_parts PRIVATE
  $<$<CONFIG:Release>:${KAFKA_COLD_LEVEL}> $<TARGET_PROPERTY:asio_kafka_internal,INTERFACE_COMPILE_OPTIONS>)
target_link_libraries(kafka_cli_parts PUBLIC kafka_tool_parts PRIVATE kafka_boost_json CLI11::CLI11)
set_target_properties(kafka_cli_parts PROPERTIES CXX_EXTENSIONS OFF)
# For reading and writing compressed files.
target_compile_definitions(kafka_cli_parts PRIVATE KAFKA_CLI_GZIP=${KAFKA_HAVE_ZLIB} KAFKA_CLI_ZSTD=${KAFKA_HAVE_ZSTD})
target_link_libraries(kafka_cli_parts PRIVATE
  $<$<BOOL:${KAFKA_HAVE_ZLIB}>:ZLIB::ZLIB> $<$<BOOL:${KAFKA_HAVE_ZSTD}>:zstd::libzstd>)

kafka_add_tool(kafka-cli kafka_cli_parts main.cpp)

# The manual page is generated by running kafka-cli, so a cross build gets one only if it has an emulator. It is a separate
# target, so that building only kafka-cli does not wait for it.
if(WIN32)
  return()
endif()
set(emulator "")
if(CMAKE_CROSSCOMPILING)
  if(CMAKE_CROSSCOMPILING_EMULATOR)
    set(emulator ${CMAKE_CROSSCOMPILING_EMULATOR})
    list(GET emulator 0 emulator_name)
    find_program(emulator_path "${emulator_name}" NO_CACHE NO_CMAKE_FIND_ROOT_PATH)
  endif()
  if(NOT emulator_path)
    message(STATUS "asio-kafka: manual page off (a cross build needs CMAKE_CROSSCOMPILING_EMULATOR to run kafka-cli)")
    return()
  endif()
endif()
set(page "${CMAKE_CURRENT_BINARY_DIR}/kafka-cli.1")
set(generator "${PROJECT_SOURCE_DIR}/cmake/kafka_manual.cmake")
# With CMAKE_SKIP_RPATH, the program would not find the shared libraries by itself.
add_custom_command(OUTPUT "${page}"
  COMMAND "${CMAKE_COMMAND}" -E env --modify "LD_LIBRARY_PATH=path_list_prepend:$<TARGET_FILE_DIR:asio_kafka_client>"
    "${CMAKE_COMMAND}" "-DPROGRAM=$<TARGET_FILE:kafka-cli>" "-DEMULATOR=${emulator}" "-DPAGE=${page}" -P "${generator}"
  DEPENDS kafka-cli "${generator}" VERBATIM)
add_custom_target(kafka-cli-manual ALL DEPENDS "${page}")
set_target_properties(kafka-cli-manual PROPERTIES PAGE "${page}")
