# SPDX-License-Identifier: Apache-2.0
# Read by ctest after versions.cmake. These tests are slow ones, because only those build the examples.
foreach(version IN LISTS integration_versions)
  if(integration_has_examples AND NOT version VERSION_LESS 3.9)
    set(fixture "integration/${version}")
    foreach(class IN ITEMS ExampleRestarts RetryTopic)
      add_test("${fixture}/${class}" "${integration_python}" -B "${integration_tests}/examples_test.py" "${integration_cli}"
        "${integration_broker}" "${integration_folder}/kafka-${version}" ${version} ${class})
      set_tests_properties("${fixture}/${class}" PROPERTIES TIMEOUT 600 FIXTURES_REQUIRED "${fixture}")
      mark_slow("${fixture}" ${class})
    endforeach()
  endif()
endforeach()
