# SPDX-License-Identifier: Apache-2.0
# kafka-cli copy, backup and restore in the virtual time of the random programs; tests/README.md describes the suite.
if(NOT (TARGET kafka_cli_parts AND TARGET kafka_test_virtual_time
    AND KAFKA_HAVE_ZLIB AND KAFKA_HAVE_SNAPPY AND KAFKA_HAVE_LZ4 AND KAFKA_HAVE_ZSTD))
  return()
endif()

add_executable(copy_programs
  ../random/frame/injection.cpp
  ../random/frame/program.cpp
  ../random/frame/seed.cpp
  ../random/main.cpp
  ../random/world/heap.cpp
  backup_judge.cpp
  backup_program.cpp
  cli_process.cpp
  copy_program.cpp
  disturbances.cpp
  families.cpp
  guards.cpp
  judge.cpp
  migration.cpp
  restore_judge.cpp
  restore_program.cpp
  topic_configs.cpp)
set_target_properties(copy_programs PROPERTIES CXX_EXTENSIONS OFF UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 0
  UNITY_BUILD_CODE_BEFORE_INCLUDE "${KAFKA_ALLOW_SHADOWING}")
set_source_files_properties(../random/world/heap.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON COMPILE_OPTIONS -fno-sanitize=all)
target_compile_options(copy_programs PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
target_include_directories(copy_programs PRIVATE "${PROJECT_SOURCE_DIR}/tests")
target_link_libraries(copy_programs PRIVATE kafka_cli_parts asio_kafka_fake asio_kafka_client asio_kafka_internal kafka_test_world)
target_link_options(copy_programs PRIVATE ${kafka_fast_linker} LINKER:--wrap=fwrite,--wrap=_exit)
kafka_trust_strings(copy_programs)

add_test(NAME copy/random_migrations_are_exact COMMAND copy_programs --jobs 1 copy)
set_tests_properties(copy/random_migrations_are_exact PROPERTIES LABELS "copy;slow" TIMEOUT 900)
# The first also runs the seeds that once failed.
add_test(NAME copy/random_backups_are_restored COMMAND copy_programs --jobs 1 backup)
add_test(NAME copy/more_random_backups_are_restored COMMAND copy_programs --jobs 1 backup)
set_tests_properties(copy/random_backups_are_restored copy/more_random_backups_are_restored PROPERTIES LABELS "copy;slow" TIMEOUT 900)
set_tests_properties(copy/more_random_backups_are_restored PROPERTIES ENVIRONMENT "KAFKA_SIM_FIRST=31;KAFKA_SIM_SEEDS=170")

function(kafka_test_copy name seeds)
  add_test(NAME copy/${name} COMMAND copy_programs --jobs 1 ${ARGN})
  set_tests_properties(copy/${name} PROPERTIES LABELS copy TIMEOUT 900 ENVIRONMENT "KAFKA_SIM_FIRST=1;KAFKA_SIM_SEEDS=${seeds}")
endfunction()
kafka_test_copy(records_are_not_committed_without_their_progress 2 unlisted-records)
kafka_test_copy(a_target_that_is_truncated_during_a_run_is_given_up 2 truncated-target)
kafka_test_copy(a_source_that_is_recreated_at_any_request_is_not_continued 1 recreated-source)
kafka_test_copy(the_producer_of_a_new_codec_writes_nothing_after_a_takeover 2 new-codec)
kafka_test_copy(an_idle_follower_names_no_other_writer_after_a_takeover 2 idle-follower)
kafka_test_copy(a_transaction_that_a_failed_run_left_open_is_aborted_by_the_next 2 abandoned-transaction)
kafka_test_copy(a_follower_that_loses_its_last_topic_during_a_stall_does_not_block_the_next_run 2 abandoned-request)
kafka_test_copy(records_that_the_target_appends_after_a_takeover_stop_a_cut_over 2 late-request)
kafka_test_copy(records_that_the_target_appends_after_a_takeover_stop_a_run_that_could_repeat_them 2 late-request-with-lag)
kafka_test_copy(a_cut_over_fails_if_late_records_arrive_while_it_copies 2 late-request-in-cut-over)
kafka_test_copy(late_records_that_no_other_run_has_copied_are_not_called_repeats 2 late-request-after-range)
kafka_test_copy(a_cut_over_reads_no_records_of_the_application_if_no_run_was_killed 2 finished-copy)
kafka_test_copy(a_cut_over_reads_only_one_partition_of_the_application_after_a_kill 2 killed-and-finished-copy)
kafka_test_copy(a_whole_run_between_any_two_checks_is_not_taken_for_another_writer 1 overtaken-checks)
kafka_test_copy(a_whole_run_between_any_two_checks_hides_no_open_transaction 1 overtaken-refusal)
kafka_test_copy(a_group_is_not_moved_past_the_end_of_a_target_that_was_just_recreated 2 recreated-target)
kafka_test_copy(a_target_that_gets_its_missing_partition_from_another_run_is_copied_to 2 grown-target)
kafka_test_copy(a_run_that_is_taken_over_while_it_plans_names_no_other_writer 1 copy)
set_tests_properties(copy/a_run_that_is_taken_over_while_it_plans_names_no_other_writer PROPERTIES
  ENVIRONMENT "KAFKA_SIM_FIRST=1798972600314;KAFKA_SIM_SEEDS=1")
kafka_test_copy(checker_reports_a_lost_record 2 --inject lost lost-record copy)
kafka_test_copy(checker_reports_a_repeated_record 2 --inject repeated repeated-record copy)
kafka_test_copy(checker_reports_a_group_that_skips_a_record 2 --inject premature group-skips copy)
kafka_test_copy(backup_checker_reports_a_lost_record 6 --inject lost lost-record backup)
kafka_test_copy(backup_checker_reports_a_repeated_record 6 --inject repeated repeated-record backup)
kafka_test_copy(backup_checker_reports_a_group_that_skips_a_record 2 --inject premature group-skips backup)
