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
  COMMAND Python3::Interpreter "${CMAKE_CURRENT_SOURCE_DIR}/find" --build "${CMAKE_BINARY_DIR}" --seconds 40
    --jobs $<IF:${is_sanitized},6,16>)
set_tests_properties(rdkafka/random_programs_keep_their_invariants PROPERTIES LABELS rdkafka PROCESSORS 2 TIMEOUT 600)
