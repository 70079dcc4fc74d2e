# SPDX-License-Identifier: Apache-2.0
# Random programs that run on this library and on librdkafka; tests/README.md describes them.
if(NOT CMAKE_SYSTEM_NAME STREQUAL Linux OR CMAKE_CROSSCOMPILING)
  return()
endif()
add_executable(rdkafka_finder
  admin.c
  clients.c
  cluster.c
  cluster_process.c
  faults.c
  fork.c
  group.c
  injection.c
  journal.c
  ledger.c
  main.c
  member.c
  memory.c
  pollers.c
  producer.c
  reader.c
  reader_model.c
  statistics.c
  telemetry.c
  transactions.c)
set_target_properties(rdkafka_finder PROPERTIES C_STANDARD 11)
string(COMPARE NOTEQUAL "${KAFKA_SANITIZE}" "" is_sanitized)
target_compile_definitions(rdkafka_finder PRIVATE _GNU_SOURCE $<${is_sanitized}:FINDER_SANITIZED>)
target_compile_options(rdkafka_finder PRIVATE -O1 -Wall -Wextra -Wshadow -Wconversion $<$<BOOL:${KAFKA_WERROR}>:-Werror>)
find_package(Threads REQUIRED)
target_link_libraries(rdkafka_finder PRIVATE asio_kafka_rdkafka Threads::Threads ${CMAKE_DL_LIBS})
# With RUNPATH in place of RPATH, LD_LIBRARY_PATH chooses the library.
target_link_options(rdkafka_finder PRIVATE LINKER:--enable-new-dtags)

add_test(NAME rdkafka/random_programs_keep_their_invariants
  COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/find" --build "${CMAKE_BINARY_DIR}"
    --seeds $<IF:${is_sanitized},48,208> --jobs $<IF:${is_sanitized},6,16>)
set_tests_properties(rdkafka/random_programs_keep_their_invariants PROPERTIES LABELS rdkafka PROCESSORS 2 TIMEOUT 600)

# With each of the bugs, the seed must break this invariant. In these seeds, no timeout or fault can excuse the bug.
function(kafka_test_finder_checker family seed invariant)
  foreach(bug IN LISTS ARGN)
    string(REPLACE premature prematurely_committed adjective ${bug})
    set(name rdkafka/${family}_checker_reports_a_${adjective}_message)
    add_test(NAME ${name} COMMAND rdkafka_finder --family ${family} --inject ${bug} ${seed})
    set_tests_properties(${name} PROPERTIES LABELS rdkafka TIMEOUT 300 PASS_REGULAR_EXPRESSION "broken ${invariant}")
  endforeach()
endfunction()
kafka_test_finder_checker(producer 1 "a report is true: .* 0 times in the log" lost)
kafka_test_finder_checker(producer 1 "an idempotent producer writes a message once" repeated)
kafka_test_finder_checker(producer 1 "a flush that succeeds has served all reports" premature)
kafka_test_finder_checker(transactions 11 "a transaction is visible whole or not at all" lost)
kafka_test_finder_checker(transactions 11 "an idempotent producer writes a message once" repeated)
kafka_test_finder_checker(transactions 11 "offsets are committed with their transaction" premature)
kafka_test_finder_checker(reader 4 "exactly the next message comes" lost repeated)
kafka_test_finder_checker(reader 4 "after close the group has the last stored or committed offset" premature)
kafka_test_finder_checker(group 5 "the group skips no message" lost)
kafka_test_finder_checker(group 5 "a message comes once per assignment" repeated)
kafka_test_finder_checker(group 5 "only received messages are committed" premature)
# These families check no commits.
kafka_test_finder_checker(pollers 1 "polling threads skip no message" lost)
kafka_test_finder_checker(pollers 1 "only a seek repeats a message" repeated)
kafka_test_finder_checker(memory 1 "exactly the next message comes" lost repeated)
kafka_test_finder_checker(fork 1 "after fork each message is written once" lost repeated)
