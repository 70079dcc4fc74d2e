# SPDX-License-Identifier: Apache-2.0
# Read by ctest after versions.cmake: the tests that disturb a producer or a group. Their short forms belong to the integration tests; the
# long ones (label chaos) are there only where KAFKA_TEST_CHAOS is set, which scripts/test --chaos does.
cmake_policy(PUSH)
cmake_policy(VERSION 3.25)  # ctest knows nothing of the project's

# disturb(NAME PROGRAM FOLDER VERSION CLASS...)
function(disturb name program folder version)
  add_test("${name}" "${integration_python}" -B "${integration_tests}/${program}_test.py" "${integration_cli}"
    "${integration_broker}" "${integration_folder}/${folder}" ${version} ${ARGN})
  set_tests_properties("${name}" PROPERTIES LABELS integration SKIP_RETURN_CODE 77 TIMEOUT 600
    ENVIRONMENT "KAFKA_CHAOS_PROGRAMS=${integration_chaos_programs}")
endfunction()

foreach(version IN LISTS integration_versions)
  set(fixture "integration/${version}")
  foreach(class IN ITEMS moving.Moving moving.Outrun moving.Remade moving.NewLogs
      transactions.Killed transactions.Fenced transactions.TooSlow
      transactions.LeftOpen produced.Grown produced.TooLarge produced.Poisonous exactly_once.ExactlyOnce disturbed_groups.Disturbed)
    if(class STREQUAL exactly_once.ExactlyOnce AND version VERSION_LESS 2.5)
      continue()  # before, brokers know nothing of the group's generation in a transaction
    endif()
    string(REPLACE "." ";" words "${class}")
    list(GET words 0 program)
    list(GET words 1 name)
    if(name MATCHES "^(ExactlyOnce|Disturbed|NewLogs)$")  # which take long, and wait most of it
      test_methods("${integration_tests}/${program}_test.py" ${name} methods)
      foreach(method IN LISTS methods)
        disturb("${fixture}/${name}/${method}" ${program} kafka-${version} ${version} ${name}.test_${method})
        set_tests_properties("${fixture}/${name}/${method}" PROPERTIES FIXTURES_REQUIRED "${fixture}" COST 200)
        mark_slow("${fixture}" ${name}/${method})
      endforeach()
    else()
      disturb("${fixture}/${name}" ${program} kafka-${version} ${version} ${name})
      set_tests_properties("${fixture}/${name}" PROPERTIES FIXTURES_REQUIRED "${fixture}")
    endif()
  endforeach()
  mark_slow("${fixture}" TooSlow)
  if(NOT version VERSION_LESS 4.3)
    disturb("${fixture}/Sharing" share kafka-${version} ${version} Sharing)
    set_tests_properties("${fixture}/Sharing" PROPERTIES FIXTURES_REQUIRED "${fixture}" COST 200)
    disturb("${fixture}/SharingOnNodes" share kafka-${version}-sharing ${version} SharingOnNodes)
    set_tests_properties("${fixture}/SharingOnNodes" PROPERTIES COST 300 RESOURCE_LOCK nodes_a)
    mark_slow("${fixture}" Sharing SharingOnNodes)
  endif()
  if(NOT "$ENV{KAFKA_TEST_CHAOS}" STREQUAL "")
    if(NOT version VERSION_LESS 2.5)
      disturb("chaos/${version}/ExactlyOnceLong" exactly_once kafka-${version} ${version} ExactlyOnceLong)
      set_tests_properties("chaos/${version}/ExactlyOnceLong" PROPERTIES LABELS chaos FIXTURES_REQUIRED "${fixture}")
    endif()
    disturb("chaos/${version}/KilledOften" transactions kafka-${version} ${version} KilledOften)
    disturb("chaos/${version}/DisturbedLong" disturbed_groups kafka-${version} ${version} DisturbedLong)
    set_tests_properties("chaos/${version}/KilledOften" "chaos/${version}/DisturbedLong"
      PROPERTIES LABELS chaos FIXTURES_REQUIRED "${fixture}")
    set_tests_properties("chaos/${version}/DisturbedLong" PROPERTIES TIMEOUT 3600)
  endif()
endforeach()

if(integration_newest IN_LIST integration_versions)
  # They bring three nodes of their own: two such clusters at a time, from the beginning, or they would be what all wait for.
  disturb(integration/${integration_newest}/Nodes nodes kafka-${integration_newest}-chaos ${integration_newest} LeaderKilled NodesStopped Forgotten Reassigned Balanced)
  disturb(integration/${integration_newest}/RollingRestart disturbed_groups kafka-${integration_newest}-rolling ${integration_newest} RollingRestart)
  disturb(integration/${integration_newest}/Following following kafka-${integration_newest}-racks ${integration_newest} Following NearMembers)
  set_tests_properties(integration/${integration_newest}/Nodes integration/${integration_newest}/VerifiableProducer PROPERTIES COST 300 RESOURCE_LOCK nodes_a)
  set_tests_properties(integration/${integration_newest}/RollingRestart integration/${integration_newest}/Following integration/${integration_newest}/Faults
    PROPERTIES COST 300 RESOURCE_LOCK nodes_b)
  set_tests_properties(integration/${integration_newest}/RollingRestart integration/${integration_newest}/Nodes PROPERTIES TIMEOUT 900)
  disturb(integration/${integration_newest}/Failover failover kafka-${integration_newest}-failover ${integration_newest} Failover)
  set_tests_properties(integration/${integration_newest}/Failover PROPERTIES COST 200)
  disturb(integration/${integration_newest}/Copy copy kafka-${integration_newest}-copy ${integration_newest} Copy)
  set_tests_properties(integration/${integration_newest}/Copy PROPERTIES COST 200)
  mark_slow(integration/${integration_newest} Copy)
  disturb(integration/${integration_newest}/Kerberos kerberos kafka-${integration_newest}-kerberos ${integration_newest} Kerberos)
  set_tests_properties(integration/${integration_newest}/Kerberos PROPERTIES COST 200 ENVIRONMENT "${integration_kerberos_programs}")
  if(integration_rdkafka_clients)
    disturb(integration/${integration_newest}/RdkafkaRestarts rdkafka_restarts kafka-${integration_newest}-rdkafka ${integration_newest})
    set_tests_properties(integration/${integration_newest}/RdkafkaRestarts
      PROPERTIES COST 300 RESOURCE_LOCK nodes_a TIMEOUT 900 ENVIRONMENT "KAFKA_RDKAFKA_CLIENTS=${integration_rdkafka_clients}")
    mark_slow(integration/${integration_newest} RdkafkaRestarts)
  endif()
  mark_slow(integration/${integration_newest} Nodes RollingRestart Following Failover Kerberos)
  if(NOT "$ENV{KAFKA_TEST_CHAOS}" STREQUAL "")
    disturb(chaos/${integration_newest}/KerberosLong kerberos kafka-${integration_newest}-kerberos-long ${integration_newest} KerberosLong)
    set_tests_properties(chaos/${integration_newest}/KerberosLong
      PROPERTIES LABELS chaos TIMEOUT 1800 ENVIRONMENT "${integration_kerberos_programs}")
    foreach(name IN ITEMS LeaderKilledOften NodesStoppedLong)
      disturb(chaos/${integration_newest}/${name} nodes kafka-${integration_newest}-chaos ${integration_newest} ${name})
      set_tests_properties(chaos/${integration_newest}/${name} PROPERTIES LABELS chaos TIMEOUT 1800 RUN_SERIAL ON)
    endforeach()
    disturb(chaos/${integration_newest}/RollingRestartOften disturbed_groups kafka-${integration_newest}-rolling ${integration_newest} RollingRestartOften)
    set_tests_properties(chaos/${integration_newest}/RollingRestartOften PROPERTIES LABELS chaos TIMEOUT 3000 RUN_SERIAL ON)
  endif()
endif()
cmake_policy(POP)
