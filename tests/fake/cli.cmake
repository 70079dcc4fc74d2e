# SPDX-License-Identifier: Apache-2.0
# kafka-cli from the outside; a test for each class of the programs, so that they run side by side. Some classes wait most of
# the time: there each method is a test.
find_package(Python3 REQUIRED COMPONENTS Interpreter)
include("${PROJECT_SOURCE_DIR}/tests/support/test_methods.cmake")
function(add_cli_test name program selected)
  add_test(NAME fake_cli/${name}
    COMMAND Python3::Interpreter -B "${CMAKE_CURRENT_FUNCTION_LIST_DIR}/${program}.py" $<TARGET_FILE:kafka-cli> ${selected})
  set_tests_properties(fake_cli/${name} PROPERTIES LABELS fake TIMEOUT 300)
  # These wait in real time, or check texts and limits rather than records.
  if(name MATCHES "^(Starts|TimeLimits.*|Endings|VerifiableConsumer/.*|Examples|Help|Manual|Programs|SchemaLimits|Doctor|Analysis|.*Recipes)$")
    set_property(TEST fake_cli/${name} APPEND PROPERTY LABELS slow)
  endif()
endfunction()
foreach(test IN ITEMS
    cli_admin_test.Configs cli_admin_test.Records cli_admin_test.Completion cli_admin_test.SeveralTopics
    cli_admin_test.TopicsLikeOthers
    cli_cluster_test.Access cli_cluster_test.Brokers cli_cluster_test.OpenTransactions cli_cluster_test.LiveTables
    cli_documented_test.WorkingDay cli_documented_test.Examples
    cli_test.Topics cli_test.OldWords cli_test.Produce cli_test.Consume cli_test.Kcat cli_test.Endings cli_test.Interruptions
    cli_test.Terminal cli_test.FakeAndDemo
    cli_producing_test.Json cli_producing_test.Files cli_producing_test.Delivery cli_producing_test.Outages
    cli_producing_test.Transactions cli_producing_test.Verifiable cli_verifiable_consumer_test.VerifiableConsumer
    cli_consuming_test.Ranges cli_consuming_test.Markers cli_consuming_test.Selections cli_consuming_test.Starts
    cli_endings_test.BusyTopics cli_endings_test.TimeLimits cli_endings_test.TimeLimitsOfGroups cli_endings_test.Retention
    cli_endings_test.AutomaticCommits
    cli_timestamps_test.UnorderedRanges cli_timestamps_test.TimeOrder
    cli_doctor_test.Doctor cli_habits_test.Habits cli_profiles_test.Profiles
    cli_groups_test.Groups cli_groups_test.LagInSeconds cli_groups_test.Offsets cli_groups_test.Resets)
  string(REPLACE "." ";" words "${test}")
  list(GET words 0 program)
  list(GET words 1 class)
  if(class MATCHES "^(VerifiableConsumer|Groups|Outages|TimeLimits)$")
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS "${CMAKE_CURRENT_LIST_DIR}/${program}.py")
    test_methods("${CMAKE_CURRENT_LIST_DIR}/${program}.py" ${class} methods)
    foreach(method IN LISTS methods)
      add_cli_test(${class}/${method} ${program} ${class}.test_${method})
      set_tests_properties(fake_cli/${class}/${method} PROPERTIES COST 50)
    endforeach()
  else()
    add_cli_test(${class} ${program} ${class})
  endif()
endforeach()
foreach(class IN ITEMS Times SavedFiles SavedOffsets ShownText)
  add_cli_test(${class} cli_files_test ${class})
endforeach()
foreach(class IN ITEMS Plans OldTimestamps Precautions UnreadPartitions)
  add_cli_test(${class} cli_operations_test ${class})
endforeach()
foreach(class IN ITEMS Tables Help Progress Refusals LargeRecords)
  add_cli_test(${class} cli_terminal_test ${class})
endforeach()
foreach(class IN ITEMS Csv Delimiters Programs ShownTimes)
  add_cli_test(${class} cli_records_test ${class})
endforeach()
foreach(class IN ITEMS Decoding Encoding SchemaFiles Listing)
  add_cli_test(${class} cli_schemas_test ${class})
endforeach()
foreach(class IN ITEMS CopyProcesses CopyMigrations CopySchemas PipeNotices)
  add_cli_test(${class} cli_copy_test ${class})
endforeach()
add_cli_test(Analysis cli_analysis_test Analysis)
add_cli_test(Finding cli_finding_test Finding)
add_cli_test(SchemaCopies cli_schema_copies_test SchemaCopies)
foreach(class IN ITEMS SchemaRules SchemaContexts DecodeErrors)
  add_cli_test(${class} cli_schema_lookups_test ${class})
endforeach()
foreach(class IN ITEMS FakeRegistry RegistryLogins RegistryOutages SchemaLimits)
  add_cli_test(${class} cli_registry_test ${class})
endforeach()
if(KAFKA_SANITIZE MATCHES "thread")  # it limits the CPU time of the codecs, which run on one thread
  set_tests_properties(fake_cli/SchemaLimits PROPERTIES DISABLED ON)
endif()
if(KAFKA_HAVE_PROTOBUF)
  add_cli_test(Protobuf cli_schemas_test Protobuf)
  add_cli_test(FindingProtobuf cli_finding_test FindingProtobuf)
  add_cli_test(MessageIndexes cli_schema_lookups_test MessageIndexes)
  include("${CMAKE_CURRENT_LIST_DIR}/protobuf_serde.cmake")
endif()
if(KAFKA_HAVE_YAML)
  foreach(class IN ITEMS Backups LiveBackups Restores)
    add_cli_test(${class} cli_backup_test ${class})
  endforeach()
  foreach(class IN ITEMS Exports AppliedFiles AppliedChanges)
    add_cli_test(${class} cli_apply_test ${class})
  endforeach()
  add_cli_test(YamlRecipes cli_recipes_test YamlRecipes)
endif()
add_cli_test(CliRecipes cli_recipes_test CliRecipes)
if(TARGET kafka-bench)
  add_cli_test(BenchRecipes cli_recipes_test BenchRecipes)
endif()
add_cli_test(Tunnels cli_tunnels_test Tunnels)
if(TARGET kafka-cli-manual)
  add_cli_test(Manual cli_manual_test "$<TARGET_PROPERTY:kafka-cli-manual,PAGE>")
endif()
# Commands run inside this one, since it stops brokers.
kafka_add_test(fake_cli_commands VIRTUAL_TIME
  SOURCES cli_brokers_test.cpp cli_copy_guards_test.cpp cli_copy_test.cpp cli_cut_over_test.cpp LIBS kafka_cli_parts)
if(KAFKA_HAVE_YAML)
  target_sources(fake_cli_commands PRIVATE cli_restore_test.cpp cli_stale_backup_test.cpp)
endif()
if(KAFKA_HAVE_TLS)
  add_cli_test(FakeSecurity cli_security_test FakeSecurity)
  add_cli_test(Settings cli_settings_test Settings)
  add_cli_test(Tokens cli_tokens_test Tokens)
  add_cli_test(Logins cli_logins_test Logins)
  add_cli_test(Aws cli_aws_test Cli)
  set_tests_properties(fake_cli/Aws PROPERTIES SKIP_RETURN_CODE 77)
  add_cli_test(RegistryTls cli_registry_test RegistryTls)
endif()
add_test(NAME group_rules COMMAND Python3::Interpreter -B "${PROJECT_SOURCE_DIR}/tests/support/group_rules_test.py")
set_tests_properties(group_rules PROPERTIES LABELS unit)
