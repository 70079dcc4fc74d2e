# SPDX-License-Identifier: Apache-2.0
# Random programs of public calls; tests/README.md describes them.
set(world world/codecs.cpp world/heap.cpp)
set(failing failing/attempt_book.cpp failing/failing_loops.cpp failing/failing_member.cpp failing/failing_program.cpp)
add_executable(random_programs
  ${world}
  consuming/async_loop_member.cpp
  consuming/async_member.cpp
  consuming/blocking_member.cpp
  consuming/callback_calls.cpp
  consuming/expected_positions.cpp
  consuming/group_member.cpp
  consuming/group_program.cpp
  consuming/handled_records.cpp
  consuming/history.cpp
  consuming/processor_program.cpp
  consuming/reader_program.cpp
  frame/client_watch.cpp
  frame/faults.cpp
  frame/injection.cpp
  frame/letter_bound.cpp
  frame/program.cpp
  frame/program_cluster.cpp
  frame/seed.cpp
  main.cpp
  operations/async_clients.cpp
  operations/operation_book.cpp
  operations/operations_program.cpp
  operations/polled_records.cpp
  producing/async_sender.cpp
  producing/blocking_sender.cpp
  producing/callback_acts.cpp
  producing/producer_programs.cpp
  producing/sending_threads.cpp
  producing/sent_records.cpp
  producing/sent_records_callbacks.cpp
  producing/sent_records_calls.cpp
  sharing/job_board.cpp
  sharing/member_client.cpp
  sharing/share_member.cpp
  sharing/share_program.cpp
  families.cpp
  ${failing})
set_target_properties(random_programs PROPERTIES CXX_EXTENSIONS OFF UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 11
  UNITY_BUILD_CODE_BEFORE_INCLUDE "${KAFKA_ALLOW_SHADOWING}")
target_compile_options(random_programs PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)
set_source_files_properties(${world} consuming/processor_program.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
set_source_files_properties(${world} PROPERTIES COMPILE_OPTIONS -fno-sanitize=all)
target_include_directories(random_programs PRIVATE "${PROJECT_SOURCE_DIR}/tests")
target_link_libraries(random_programs PRIVATE asio_kafka_fake asio_kafka_client asio_kafka_internal kafka_test_world)
target_link_options(random_programs PRIVATE ${kafka_fast_linker})
kafka_trust_strings(random_programs)

add_test(NAME random/programs COMMAND random_programs --jobs 2)
add_test(NAME random/programs_with_parallel_threads COMMAND random_programs --parallel)
add_test(NAME random/programs_with_default_settings COMMAND random_programs --jobs 2 --defaults)
set_tests_properties(random/programs_with_default_settings PROPERTIES ENVIRONMENT KAFKA_SIM_SEEDS=350)
set_tests_properties(random/programs random/programs_with_parallel_threads random/programs_with_default_settings
  PROPERTIES LABELS random PROCESSORS 2 TIMEOUT 900)

# In the same virtual time. It is not for sanitizers, which would take minutes.
if(NOT KAFKA_SANITIZE)
  add_executable(level_memory ${world} level_memory.cpp)
  set_target_properties(level_memory PROPERTIES CXX_EXTENSIONS OFF)
  target_include_directories(level_memory PRIVATE "${PROJECT_SOURCE_DIR}/tests")
  target_link_libraries(level_memory PRIVATE asio_kafka_fake asio_kafka_client asio_kafka_internal kafka_test_world)
  target_link_options(level_memory PRIVATE ${kafka_fast_linker})
  kafka_trust_strings(level_memory)
  foreach(client IN ITEMS producer classic_member consumer_member share_consumer admin)
    set(name random/memory_of_${client}_stays_level)
    add_test(NAME ${name} COMMAND level_memory ${client} 400)
    add_test(NAME ${name}_for_thousands_of_restarts COMMAND level_memory ${client} 3000)
    set_tests_properties(${name} PROPERTIES LABELS random TIMEOUT 900)
    set_tests_properties(${name}_for_thousands_of_restarts PROPERTIES LABELS "random;nightly" TIMEOUT 900)
  endforeach()
endif()

# The family's checker must report `kinds` for an injected bug.
function(kafka_test_random_bug family adjective bug kinds)
  set(seeds 4)
  if(KAFKA_SANITIZE)
    set(seeds 1)
  endif()
  set(name random/${family}_checker_reports_a_${adjective}_record)
  add_test(NAME ${name} COMMAND random_programs --inject ${bug} ${kinds} ${family})
  set_tests_properties(${name} PROPERTIES LABELS random TIMEOUT 900
    ENVIRONMENT "KAFKA_SIM_FIRST=1;KAFKA_SIM_SEEDS=${seeds}")
endfunction()

# The arguments are the kinds for the bugs that all families have.
function(kafka_test_random_checker family lost repeated premature)
  foreach(bug IN ITEMS lost repeated premature)
    string(REPLACE premature prematurely_committed adjective ${bug})
    kafka_test_random_bug(${family} ${adjective} ${bug} ${${bug}})
  endforeach()
  set(name random/${family}_checker_reports_a_repeated_record_with_parallel_threads)
  add_test(NAME ${name} COMMAND random_programs --parallel --inject repeated ${repeated} ${family})
  set_tests_properties(${name} PROPERTIES LABELS random TIMEOUT 900 ENVIRONMENT "KAFKA_SIM_FIRST=1;KAFKA_SIM_SEEDS=1")
endfunction()
kafka_test_random_checker(producer false-outcome duplicate flush-too-early)
kafka_test_random_checker(transaction torn-transaction duplicate aborted-visible)
kafka_test_random_checker(reader skipped-record repeated-record wrong-position)
kafka_test_random_checker(group commit-beyond,skipped-record repeated-record commit-beyond)
kafka_test_random_checker(processor skipped-record repeated-record commit-beyond,skipped-record)
kafka_test_random_checker(failing skipped-record repeated-record commit-beyond)
kafka_test_random_bug(failing condemned condemned false-letter)
kafka_test_random_bug(failing reordered overtaken key-order)
kafka_test_random_bug(failing leaked leaked failed-output)
kafka_test_random_bug(failing flooded flooded letter-flood)
kafka_test_random_checker(share lost-job repeated-job false-decision)
kafka_test_random_bug(share flooded flooded letter-flood)
kafka_test_random_checker(operations skipped-record repeated-record commit-beyond)
