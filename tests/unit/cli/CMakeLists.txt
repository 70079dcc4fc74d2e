# SPDX-License-Identifier: Apache-2.0
if(KAFKA_SANITIZE MATCHES "thread")  # the other tests have one thread
  if(TARGET kafka_cli_parts)
    kafka_add_test(unit_cli SOURCES session/interrupts_test.cpp streams_test.cpp LIBS kafka_cli_parts)
  endif()
  return()
endif()

if(TARGET kafka_cli_parts)
  kafka_add_test(unit_cli
    SOURCES
      commands/apply_risks_test.cpp
      commands/client_files_test.cpp
      commands/consume_plan_test.cpp
      commands/copy_checks_test.cpp
      commands/copy_records_test.cpp
      commands/demo_records_test.cpp
      commands/followed_topics_test.cpp
      commands/hot_keys_test.cpp
      commands/member_ends_test.cpp
      commands/offset_reset_plan_test.cpp
      commands/progress_page_test.cpp
      commands/reading_timer_test.cpp
      commands/reassignment_plan_test.cpp
      commands/record_input_test.cpp
      commands/record_search_test.cpp
      commands/replica_balance_test.cpp
      commands/replica_moves_test.cpp
      commands/setting_test.cpp
      commands/time_order_test.cpp
      commands/verifiable_config_test.cpp
      commands/verifiable_events_test.cpp
      legacy_words_test.cpp
      options_test.cpp
      other_tools_test.cpp
      session/cluster_options_test.cpp
      session/interrupts_test.cpp
      session/outage_test.cpp
      session/profiles_test.cpp
      session/progress_test.cpp
      session/rate_limit_test.cpp
      session/reading_range_test.cpp
      session/send_window_test.cpp
      session/topic_choice_test.cpp
      streams_test.cpp
      schemas/field_scanner_test.cpp
      system/extended_regex_test.cpp
      system/user_files_test.cpp
      text/aligned_table_test.cpp
      text/csv_record_test.cpp
      text/help_text_test.cpp
      text/json_record_test.cpp
      text/json_text_test.cpp
      text/lag_filter_test.cpp
      text/moment_test.cpp
      text/name_filter_test.cpp
      text/offsets_file_test.cpp
      text/record_filter_test.cpp
      text/record_format_test.cpp
      text/shown_time_test.cpp
      text/starting_point_test.cpp
      text/table_test.cpp
      text/terminal_test.cpp
      text/unpacking_source_test.cpp
      text/utf8_source_test.cpp
      text/value_program_test.cpp
    LIBS kafka_cli_parts)
  set_target_properties(unit_cli PROPERTIES UNITY_BUILD_BATCH_SIZE 31)
  kafka_trust_strings(unit_cli)
  if(WIN32)
    add_executable(responding_program text/responding_program_windows.cpp)
    add_dependencies(unit_cli responding_program)
    target_compile_definitions(unit_cli PRIVATE KAFKA_RESPONDING_PROGRAM="$<TARGET_FILE:responding_program>")
  endif()

  # The same source as it is built without the libraries.
  kafka_add_test(unit_cli_without_codecs
    SOURCES without_codecs_test.cpp "${PROJECT_SOURCE_DIR}/cli/text/unpacking_source.cpp" "${PROJECT_SOURCE_DIR}/cli/text/gzip_member.cpp"
    DEFINITIONS KAFKA_CLI_GZIP=0 KAFKA_CLI_ZSTD=0)
  target_include_directories(unit_cli_without_codecs PRIVATE "${PROJECT_SOURCE_DIR}")
endif()
