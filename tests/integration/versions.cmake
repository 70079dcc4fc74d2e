# SPDX-License-Identifier: Apache-2.0
# Read by ctest: for each version in KAFKA_TEST_VERSIONS (the newest unless set) a fixture, which is one broker, and a test for
# each class of the programs, so that they run side by side.
cmake_policy(PUSH)
cmake_policy(VERSION 3.25)  # ctest knows nothing of the project's

file(READ "${CMAKE_CURRENT_LIST_DIR}/../../scripts/kafka-versions.txt" integration_newest)
string(REGEX MATCH "^[^ \n]+" integration_newest "${integration_newest}")
set(integration_versions "$ENV{KAFKA_TEST_VERSIONS}")
if(integration_versions STREQUAL "")
  set(integration_versions ${integration_newest})
endif()
include("${CMAKE_CURRENT_LIST_DIR}/../support/test_methods.cmake")
string(REPLACE " " ";" integration_versions "${integration_versions}")

# mark_slow(PREFIX NAME...): scripts/test runs the tests PREFIX/NAME only with --all or --slow.
function(mark_slow prefix)
  foreach(name IN LISTS ARGN)
    set_tests_properties("${prefix}/${name}" PROPERTIES LABELS "integration;slow")
  endforeach()
endfunction()

# mark_nightly(PREFIX NAME...): only with --all. tests/README.md names the tests that cover the same for each change.
function(mark_nightly prefix)
  foreach(name IN LISTS ARGN)
    set_tests_properties("${prefix}/${name}" PROPERTIES LABELS "integration;slow;nightly")
  endforeach()
endfunction()

foreach(version IN LISTS integration_versions)
  set(fixture "integration/${version}")
  set(classes written.Written written.Placement read.ReadKcat read.ReadJava read.Deleted positions.Positions
    administration.Administration topics.Topics topics.Failures group_tools.Ranges letters.Letters)
  if(integration_has_bench)
    list(APPEND classes load_run.LoadRuns)
  endif()
  if(version VERSION_LESS 3)
    list(APPEND classes read.OldFormats)
  else()
    list(APPEND classes read.Transactions)
  endif()
  # Members wait for each other most of the time: each of these tests runs by itself, and they begin first.
  foreach(class IN ITEMS groups.Groups group_tools.GroupTools verifiable_consumer.VerifiableConsumer
      verifiable_consumer.SlowProcessing verifiable_consumer.StaticMembers
      verifiable_consumer.StaticMembersOfCoordinators)
    string(REPLACE "." ";" words "${class}")
    list(GET words 0 program)
    list(GET words 1 name)
    test_methods("${integration_tests}/${program}_test.py" ${name} methods)
    list(TRANSFORM methods PREPEND "${class}.test_")
    list(APPEND classes ${methods})
  endforeach()

  foreach(step IN ITEMS start stop)
    add_test("${fixture}/${step}" "${integration_python}" -B "${integration_tests}/cluster.py" ${step}
      "${integration_broker}" "${integration_folder}/kafka-${version}" ${version})
  endforeach()
  set_tests_properties("${fixture}/start" PROPERTIES LABELS integration TIMEOUT 300 FIXTURES_SETUP "${fixture}")
  set_tests_properties("${fixture}/stop" PROPERTIES LABELS integration TIMEOUT 60 FIXTURES_CLEANUP "${fixture}")
  foreach(class IN LISTS classes)
    string(REGEX MATCH "^([a-z_]+)[.](.*)$" matched "${class}")
    set(program "${CMAKE_MATCH_1}_test.py")
    set(selected "${CMAKE_MATCH_2}")
    string(REPLACE ".test_" "/" name "${selected}")
    add_test("${fixture}/${name}" "${integration_python}" -B "${integration_tests}/${program}" "${integration_cli}"
      "${integration_broker}" "${integration_folder}/kafka-${version}" ${version} ${selected})
    set_tests_properties("${fixture}/${name}" PROPERTIES LABELS integration SKIP_RETURN_CODE 77 TIMEOUT 600 FIXTURES_REQUIRED "${fixture}")
    if(NOT name STREQUAL selected)
      set_tests_properties("${fixture}/${name}" PROPERTIES COST 100)
    endif()
    # They start Java's tools many times, or wait for sessions to expire.
    if(name MATCHES "^(GroupTools|VerifiableConsumer)/")
      mark_nightly("${fixture}" "${name}")
    elseif(name MATCHES "^(Administration|Letters|ReadJava|Placement|LoadRuns|SlowProcessing|StaticMembersOf)")
      mark_slow("${fixture}" "${name}")
    endif()
  endforeach()
endforeach()

if(integration_newest IN_LIST integration_versions)
  # They bring nodes of their own; chaos.cmake says when.
  add_test(integration/${integration_newest}/Faults "${integration_python}" -B "${integration_tests}/faults_test.py" "${integration_cli}"
    "${integration_broker}" "${integration_folder}/kafka-${integration_newest}-nodes" ${integration_newest} Faults)
  add_test(integration/${integration_newest}/VerifiableProducer "${integration_python}" -B
    "${integration_tests}/verifiable_producer_test.py" "${integration_cli}" "${integration_broker}"
    "${integration_folder}/kafka-${integration_newest}-verifiable" ${integration_newest} VerifiableProducer)
  add_test(integration/${integration_newest}/Security "${integration_python}" -B "${integration_tests}/security_test.py" "${integration_cli}"
    "${integration_broker}" "${integration_folder}/kafka-${integration_newest}-secure" ${integration_newest})
  set_tests_properties(integration/${integration_newest}/Faults integration/${integration_newest}/VerifiableProducer
    integration/${integration_newest}/Security
    PROPERTIES LABELS integration SKIP_RETURN_CODE 77 TIMEOUT 900)
  set_tests_properties(integration/${integration_newest}/Security PROPERTIES COST 200 PROCESSORS 2)
  add_test(integration/${integration_newest}/Telemetry "${integration_python}" -B "${integration_tests}/telemetry_test.py"
    "${integration_cli}" "${integration_broker}" "${integration_folder}/kafka-${integration_newest}-telemetry" ${integration_newest})
  set_tests_properties(integration/${integration_newest}/Telemetry PROPERTIES LABELS integration SKIP_RETURN_CODE 77 TIMEOUT 600)
  set(cache "$ENV{XDG_CACHE_HOME}")
  if(cache STREQUAL "")
    set(cache "$ENV{HOME}/.cache")
  endif()
  set(with_serializers "${cache}/asio-kafka/serializers/bin/python" -B)
  add_test(integration/${integration_newest}/Schemas ${with_serializers} "${integration_tests}/schemas_test.py" "${integration_cli}"
    "${integration_broker}" "${integration_folder}/kafka-${integration_newest}" ${integration_newest})
  add_test(integration/SchemaPeers ${with_serializers} "${integration_tests}/schema_peers_test.py" "${integration_cli}")
  add_test(integration/RegistryPeers ${with_serializers} "${integration_tests}/registry_peers_test.py" "${integration_cli}")
  set_tests_properties(integration/${integration_newest}/Schemas integration/SchemaPeers integration/RegistryPeers
    PROPERTIES LABELS integration SKIP_RETURN_CODE 77 TIMEOUT 600)
  set_tests_properties(integration/${integration_newest}/Schemas PROPERTIES FIXTURES_REQUIRED integration/${integration_newest})
  mark_slow(integration/${integration_newest} Faults Telemetry Schemas)
  mark_nightly(integration/${integration_newest} VerifiableProducer)
  mark_slow(integration SchemaPeers RegistryPeers)
  if(integration_has_yaml)
    add_test(integration/${integration_newest}/Apply "${integration_python}" -B "${integration_tests}/apply_test.py"
      "${integration_cli}" "${integration_broker}" "${integration_folder}/kafka-${integration_newest}-apply" ${integration_newest})
    set_tests_properties(integration/${integration_newest}/Apply PROPERTIES TIMEOUT 600)
    mark_slow(integration/${integration_newest} Apply)
    add_test(integration/${integration_newest}/Restores "${integration_python}" -B "${integration_tests}/backup_test.py"
      "${integration_cli}" "${integration_broker}" "${integration_folder}/kafka-${integration_newest}-backup" ${integration_newest})
    set_tests_properties(integration/${integration_newest}/Restores PROPERTIES TIMEOUT 600)
    mark_slow(integration/${integration_newest} Restores)
  endif()
  if(integration_has_bench)
    add_test(integration/${integration_newest}/LoadRunsOnNodes "${integration_python}" -B "${integration_tests}/load_run_test.py"
      "${integration_cli}" "${integration_broker}" "${integration_folder}/kafka-${integration_newest}-load" ${integration_newest} LoadRunsOnNodes)
    set_tests_properties(integration/${integration_newest}/LoadRunsOnNodes PROPERTIES TIMEOUT 600 RESOURCE_LOCK nodes_a)
    mark_nightly(integration/${integration_newest} LoadRunsOnNodes)
  endif()
endif()
cmake_policy(POP)
