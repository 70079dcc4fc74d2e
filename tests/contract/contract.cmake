# SPDX-License-Identifier: Apache-2.0
# Read by ctest: a broker for all scripts, and a test for each API, so that they run side by side.
cmake_policy(PUSH)
cmake_policy(VERSION 3.25)  # ctest knows nothing of the project's

execute_process(COMMAND "${contract_scripts}" --list OUTPUT_VARIABLE contract_apis ERROR_QUIET RESULT_VARIABLE contract_failure)
if(contract_failure EQUAL 0)
  string(STRIP "${contract_apis}" contract_apis)
  string(REPLACE "\n" ";" contract_apis "${contract_apis}")
  # The newest of the versions that are tested: the embedded cluster answers as that does.
  string(REPLACE " " ";" contract_versions "$ENV{KAFKA_TEST_VERSIONS}")
  if(contract_versions STREQUAL "")
    file(READ "${CMAKE_CURRENT_LIST_DIR}/../../scripts/kafka-versions.txt" contract_versions)
    string(REGEX MATCH "^[^ \n]+" contract_versions "${contract_versions}")
  endif()
  list(SORT contract_versions COMPARE NATURAL ORDER DESCENDING)
  list(GET contract_versions 0 contract_version)

  foreach(step IN ITEMS start stop)
    add_test("contract/${step}" "${contract_python}" -B "${contract_tests}/broker.py" ${step} "${contract_broker}"
      "${contract_folder}/broker" ${contract_version} "${contract_scripts}")
  endforeach()
  set_tests_properties(contract/start PROPERTIES LABELS contract TIMEOUT 300 FIXTURES_SETUP contract)
  set_tests_properties(contract/stop PROPERTIES LABELS contract TIMEOUT 60 FIXTURES_CLEANUP contract)
  foreach(api IN LISTS contract_apis)
    add_test("contract/${api}" "${contract_python}" -B "${contract_tests}/broker.py" run "${contract_broker}"
      "${contract_folder}/broker" ${contract_version} "${contract_scripts}" ${api})
    set_tests_properties("contract/${api}" PROPERTIES LABELS contract TIMEOUT 300 FIXTURES_REQUIRED contract)
  endforeach()
  add_test(contract/OffsetExpiry "${contract_python}" -B "${contract_tests}/broker.py" alone "${contract_broker}"
    "${contract_folder}/expiring" ${contract_version} "${contract_scripts}" OffsetExpiry)
  set_tests_properties(contract/OffsetExpiry PROPERTIES LABELS "contract;slow" TIMEOUT 600)
  # It leaves offsets in the group without a name, which the others ask about as one that is not there.
  set(contract_others ${contract_apis})
  list(REMOVE_ITEM contract_others OffsetCommit)
  list(TRANSFORM contract_others PREPEND contract/)
  set_tests_properties(contract/OffsetCommit PROPERTIES DEPENDS "${contract_others}")
endif()
cmake_policy(POP)
